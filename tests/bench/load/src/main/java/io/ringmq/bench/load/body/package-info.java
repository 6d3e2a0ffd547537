/** Message bodies that say who sent them, and when. */
@NullMarked
package io.ringmq.bench.load.body;

import org.jspecify.annotations.NullMarked;
