/** JRaft's timers, and the failure detector that decides when they start an election. */
@NullMarked
package io.ringmq.raft.timer;

import org.jspecify.annotations.NullMarked;
