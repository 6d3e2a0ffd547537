package io.ringmq.raft;

/**
 * The role of this node in its group. A node passes through these stages of participation, which {@link
 * ParticipationRule} decides:
 *
 * <pre>
 *    log empty, group unknown                 log, or founders known
 *               |                                       |
 *               v                                       v
 *         +-----------+  the group is new, or    +--------------+   no
 *         |  asking   | -----------------------> | may the end  | -------------------+
 *         +-----------+  the node is to be added | of its log   |                    |
 *               |                                | be lost?     |                    |
 *               | peers count on      +--------> +--------------+                    |
 *               | a vote it has lost  |                 | yes                        |
 *               v                     |                 v                            v
 *         +-----------+  removed      |          +--------------+  caught up   +-------------+
 *         | HELD_BACK | --------------+          |   IN_DOUBT   | -----------> |    full     |
 *         +-----------+  from the group          +--------------+              | FOLLOWER... |
 *                                                       | no majority          +-------------+
 *                                                       v without such nodes         ^
 *                                                +--------------+                    |
 *                                                | doubt waived | -------------------+
 *                                                +--------------+  caught up, or it leads
 *
 *    A node that is to be added always passes through IN_DOUBT, and never waives.
 *
 *    stage          entries   votes   may lead
 *    asking         no        no      no
 *    HELD_BACK      no        no      no
 *    IN_DOUBT       yes       no      no
 *    doubt waived   yes       yes     yes, the one with the longest log first
 *    full           yes       yes     yes
 * </pre>
 *
 * <p>A node whose stage allows it to lead must also be eligible ({@link LeaderEligibility}): its disk responds, it
 * makes progress, and neither its owner nor an operator has given a reason against it.
 */
public enum RaftRole {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    /** The node replicates but does not vote. */
    LEARNER,
    /** The node is not a member. It is waiting to be added, or has been removed. */
    OUTSIDER,
    /**
     * The node is a voter according to its peers' logs, but its own log is empty. It takes no part until it is removed
     * and added again.
     */
    HELD_BACK,
    /**
     * The node follows, but neither votes nor leads until it has caught up, because the end of its log may have been
     * lost, or because the part that it has copied lists its former self as a voter.
     */
    IN_DOUBT,
    /** The node leads, but accepts no proposals while it transfers leadership. */
    TRANSFERRING,
    /** The node was stopped by an error; see {@link RaftStatus#failure()}. */
    FAILED,
    CLOSED
}
