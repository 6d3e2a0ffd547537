/** The steps of a move: they read both clusters, let the package decision decide, and act. They keep nothing between runs. */
@NullMarked
package io.ringmq.cli.migrate.step;

import org.jspecify.annotations.NullMarked;
