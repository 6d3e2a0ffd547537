/** Keeps the backup of a running ring up to date. Threads, time and the replica are parameters. */
@NullMarked
package io.ringmq.backup.upload;

import org.jspecify.annotations.NullMarked;
