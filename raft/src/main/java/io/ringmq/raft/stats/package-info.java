/** What a group measures of itself, for metrics, health and the console. Nothing here decides anything. */
@NullMarked
package io.ringmq.raft.stats;

import org.jspecify.annotations.NullMarked;
