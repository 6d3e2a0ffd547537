package io.ringmq.raft;

import io.ringmq.raft.SimulatedRejoining.Directory;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.FrameInput;
import io.ringmq.store.commitlog.FrameType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The consensus of a group, on one thread. It has the outcomes of Raft without its messages: there is
 * one committed log, which grows while the leader reaches a majority, and each {@link SimulatedRaftGroup} learns of
 * entries and leaders later, or not at all while it is cut off. The owner calls {@link #tick} for each heartbeat.
 */
public final class SimulatedRaft {
    public static final long TICK_MS = 100;

    /** The election timeout. A leader without a majority steps down after this, too. */
    static final int TIMEOUT_TICKS = 10;

    /** The network between the members. */
    public interface Links {
        /** Returns whether the two can exchange messages now. A member always reaches itself. */
        boolean reaches(RaftPeer from, RaftPeer to);

        /** Runs a task after the time that a message takes. */
        void afterDelay(RaftPeer from, RaftPeer to, Runnable task);
    }

    /** The members of the group from one entry on. */
    public record Members(List<RaftPeer> voters, List<RaftPeer> learners) {
        static final Members NONE = new Members(List.of(), List.of());

        public boolean contains(RaftPeer peer) {
            return voters.contains(peer) || learners.contains(peer);
        }
    }

    final String name;
    final Links links;
    final List<RaftPeer> founders;
    private final RandomGenerator random;
    private final List<FrameInput> committed = new ArrayList<>();

    /** The entries of the newest term that no majority has confirmed. The next leader may have some of them. */
    private final List<FrameInput> uncommitted = new ArrayList<>();

    /** The last index that each member has stored, which outlasts a crash. */
    private final Map<RaftPeer, Long> stored = new HashMap<>();

    /** The members by the index of the entry that has set them, which need not be committed. */
    private final NavigableMap<Long, Members> configurations = new TreeMap<>();

    /** The nodes that have lost their files, and take no part until they are added as learners. */
    private final Set<RaftPeer> emptied = new HashSet<>();

    /** The nodes whose settings let them rejoin by themselves. */
    private final Set<RaftPeer> rejoining = new HashSet<>();

    /** The most entries that each slow node applies in a tick while it follows. */
    private final Map<RaftPeer, Integer> entriesPerTick = new HashMap<>();

    private final Map<RaftPeer, Integer> timeoutTicks = new HashMap<>();

    private final Map<RaftPeer, Directory> directories = new HashMap<>();
    private final Map<RaftPeer, SimulatedRaftGroup> running = new LinkedHashMap<>();
    private @Nullable SimulatedRaftGroup leader;
    private long term;
    private long createdDirectories;
    private ObjLongConsumer<ByteBuffer> proposals = (body, index) -> {};
    private int ticksToElection;
    private int ticksWithoutLeader;

    public SimulatedRaft(String name, List<RaftPeer> members, Links links, RandomGenerator random) {
        this.name = name;
        configurations.put(0L, new Members(List.copyOf(members), List.of()));
        founders = List.copyOf(members);
        this.links = links;
        this.random = random;
    }

    /**
     * Starts a member, which applies what its log has beyond its state.
     *
     * @param needsCopy runs when the member lacks compacted entries. The owner then crashes it, and opens it with a
     *     copy of the leader's state
     */
    public SimulatedRaftGroup open(RaftPeer self, CommitLog log, LogApplier applier, Runnable needsCopy) {
        while (log.lastIndex() < applier.appliedIndex()) {
            log.append(List.of(entry(log.lastIndex() + 1))); // a copy brings the segments that its state refers to
        }
        stored.merge(self, log.lastIndex(), Math::max);
        SimulatedRaftGroup group = new SimulatedRaftGroup(this, self, log, applier, needsCopy);
        running.put(self, group);
        group.applyUpTo(log.lastIndex());
        return group;
    }

    /** Returns the leader of the newest term while it leads. A deposed member may still claim to lead, too. */
    public @Nullable SimulatedRaftGroup leader() {
        return leader != null && leader.self().equals(leader.leader()) && leader.term() == term ? leader : null;
    }

    public long committedIndex() {
        return committed.size();
    }

    /** Returns the committed members. */
    public Members members() {
        return membersAt(committed.size());
    }

    /** Returns the members as of an entry. A node without entries knows them only before the first election. */
    Members membersAt(long index) {
        return index == 0 && !committed.isEmpty()
                ? Members.NONE
                : Objects.requireNonNull(configurations.floorEntry(index)).getValue();
    }

    /** Returns whether a node is a member, and has kept its files since it was added. */
    boolean takesPart(RaftPeer peer) {
        return members().contains(peer) && !emptied.contains(peer);
    }

    public boolean isEmptied(RaftPeer peer) {
        return emptied.contains(peer);
    }

    /** Records that a stopped node has lost its files. */
    public void empty(RaftPeer peer) {
        stored.remove(peer);
        emptied.add(peer);
        directories.remove(peer);
    }

    /**
     * Limits the entries that a node applies in a tick while it follows, until the result is run. The node still stores
     * and acknowledges every entry at once.
     */
    public Runnable slowDown(RaftPeer peer, int entries) {
        entriesPerTick.put(peer, entries);
        return () -> entriesPerTick.remove(peer);
    }

    int entriesPerTick(RaftPeer peer) {
        return entriesPerTick.getOrDefault(peer, Integer.MAX_VALUE);
    }

    /** Lets a node hold on to its leader or its leadership through a longer silence, until the result is run. */
    public Runnable raiseTimeout(RaftPeer peer, int ticks) {
        timeoutTicks.put(peer, ticks);
        return () -> timeoutTicks.remove(peer);
    }

    int timeoutTicks(RaftPeer peer) {
        return timeoutTicks.getOrDefault(peer, TIMEOUT_TICKS);
    }

    /** Sets whether a node rejoins by itself when it has lost its files. */
    public void setRejoins(RaftPeer peer, boolean on) {
        if (on) {
            rejoining.add(peer);
        } else {
            rejoining.remove(peer);
        }
    }

    public boolean rejoins(RaftPeer peer) {
        return rejoining.contains(peer);
    }

    /** Returns whether a node has begun to rejoin, and has not learned yet that it is a voter. */
    public boolean isRejoining(RaftPeer peer) {
        return directory(peer).file().isSet();
    }

    Directory directory(RaftPeer peer) {
        return directories.computeIfAbsent(peer, any -> Directory.create(++createdDirectories));
    }

    /**
     * Takes the stopped group back to a committed entry, and to its term.
     *
     * @param voters the nodes that have the backup. They become the only members, as with {@link UnsafeRecovery}
     */
    public void restore(long index, List<RaftPeer> voters) {
        committed.subList((int) index, committed.size()).clear();
        uncommitted.clear();
        configurations.tailMap(index, false).clear();
        configurations.put(index, new Members(List.copyOf(voters), List.of()));
        leader = null;
        term = entry(index).term();
        voters.forEach(voter -> stored.put(voter, index));
        voters.forEach(emptied::remove);
    }

    /** Sets the listener for the body and the index of each entry that a leader appends. The last one at an index is committed. */
    public void onProposal(ObjLongConsumer<ByteBuffer> listener) {
        proposals = listener;
    }

    /** Sends heartbeats, lets timeouts pass and holds an election if one is due. */
    public void tick() {
        List.copyOf(running.values()).forEach(SimulatedRaftGroup::tick);
        SimulatedRaftGroup current = leader();
        if (current != null && hasMajority(current)) {
            commit(current, lastIndex());
            resetElectionTimeout();
            return;
        }
        ticksWithoutLeader++;
        if (--ticksToElection > 0 && members().voters().size() > 1) {
            return;
        }
        boolean overdue = ticksWithoutLeader > 10 * TIMEOUT_TICKS;
        List<SimulatedRaftGroup> candidates = running.values().stream()
                .filter(member -> canWin(member) && (overdue || member.isEligible()))
                .toList();
        if (!candidates.isEmpty()) {
            elect(candidates.get(random.nextInt(candidates.size())));
        }
    }

    /** A timeout below {@link #TIMEOUT_TICKS} lets a new leader begin while the former one still claims to lead. */
    private void resetElectionTimeout() {
        ticksWithoutLeader = 0;
        ticksToElection = random.nextInt(TIMEOUT_TICKS / 2, 2 * TIMEOUT_TICKS);
    }

    private boolean canWin(SimulatedRaftGroup member) {
        return members().voters().contains(member.self())
                && takesPart(member.self())
                && hasMajority(member)
                && storedIndex(member.self()) == committed.size()
                && !lacksCompacted(member);
    }

    private void elect(SimulatedRaftGroup winner) {
        uncommitted
                .subList(random.nextInt(uncommitted.size() + 1), uncommitted.size())
                .clear();
        configurations.tailMap(lastIndex(), false).clear();
        term++;
        leader = winner;
        resetElectionTimeout();
        commit(winner, add(FrameType.NOOP, 0, ByteBuffer.allocate(0)));
    }

    /** Makes a follower the leader, and returns false if none can take over. */
    boolean transfer(SimulatedRaftGroup from, @Nullable RaftPeer target) {
        if (!isCurrent(from)) {
            return false;
        }
        commit(from, lastIndex());
        for (SimulatedRaftGroup member : reachedBy(from)) {
            boolean wanted = target == null ? !member.self().equals(from.self()) : target.equals(member.self());
            if (wanted && member.isEligible() && canWin(member)) {
                elect(member);
                from.follow(member.self(), term, committed.size());
                return true;
            }
        }
        return false;
    }

    /** Replicates an entry, and returns its index. The entry of a deposed leader is lost, and has index 0. */
    long append(SimulatedRaftGroup from, int recordCount, ByteBuffer body) {
        if (from.term() != term) {
            return 0;
        }
        proposals.accept(body.duplicate(), lastIndex() + 1);
        return add(FrameType.DATA, recordCount, body);
    }

    /** Replicates a change of the members, like {@link #append}. It takes effect when it is committed. */
    long append(SimulatedRaftGroup from, Members members) {
        if (from.term() != term) {
            return 0;
        }
        configurations.put(lastIndex() + 1, members);
        return add(FrameType.NOOP, 0, ByteBuffer.allocate(0));
    }

    /** Returns whether a change of the members is not committed yet. */
    public boolean isChanging() {
        return configurations.lastKey() > committed.size();
    }

    /** Returns the index of the last entry, which need not be committed. */
    public long lastIndex() {
        return (long) committed.size() + uncommitted.size();
    }

    private long add(FrameType type, int recordCount, ByteBuffer body) {
        long index = lastIndex() + 1;
        uncommitted.add(new FrameInput(index, term, type, recordCount, body));
        return index;
    }

    /** Commits up to an index after the round trip to a follower. */
    void replicate(SimulatedRaftGroup from, long index) {
        RaftPeer self = from.self();
        List<RaftPeer> voters = members().voters();
        RaftPeer follower = voters.get((voters.indexOf(self) + 1) % voters.size());
        links.afterDelay(
                self,
                follower,
                () -> links.afterDelay(follower, self, () -> {
                    if (isCurrent(from)) {
                        commit(from, index);
                    }
                }));
    }

    private void commit(SimulatedRaftGroup from, long index) {
        // A member that is being removed receives its removal.
        List<SimulatedRaftGroup> reached = reachedBy(from);
        List<SimulatedRaftGroup> storing =
                reached.stream().filter(member -> !lacksCompacted(member)).toList();
        while (committed.size() < index && !uncommitted.isEmpty()) {
            Members before = members();
            Members after = configurations.getOrDefault(committed.size() + 1L, before);
            if (!isMajority(storing, before.voters()) || !isMajority(storing, after.voters())) {
                break;
            }
            committed.add(uncommitted.remove(0));
            emptied.removeIf(peer -> after.contains(peer) && !before.contains(peer));
        }
        long sentTerm = term;
        long sentIndex = committed.size();
        storing.forEach(member -> stored.put(member.self(), sentIndex));
        from.follow(from.self(), sentTerm, sentIndex);
        for (SimulatedRaftGroup member : reached) {
            if (!member.self().equals(from.self())) {
                links.afterDelay(from.self(), member.self(), () -> member.follow(from.self(), sentTerm, sentIndex));
            }
        }
    }

    /** Returns whether a member leads the newest term, and a majority confirms that. */
    boolean isCurrent(SimulatedRaftGroup member) {
        return member.equals(leader()) && hasMajority(member);
    }

    private boolean hasMajority(SimulatedRaftGroup member) {
        return isMajority(reachedBy(member), members().voters());
    }

    static boolean isMajority(List<SimulatedRaftGroup> some, List<RaftPeer> voters) {
        int votes = 0;
        for (SimulatedRaftGroup member : some) {
            votes += voters.contains(member.self()) ? 1 : 0;
        }
        return 2 * votes > voters.size();
    }

    List<SimulatedRaftGroup> reachedBy(SimulatedRaftGroup from) {
        List<SimulatedRaftGroup> reached = new ArrayList<>(running.values());
        reached.removeIf(member -> !takesPart(member.self()) || !links.reaches(from.self(), member.self()));
        return reached;
    }

    /** Returns whether a member lacks entries that the leader has truncated, so that only a copy can replace them. */
    boolean lacksCompacted(SimulatedRaftGroup member) {
        return leader != null && storedIndex(member.self()) < leader.log().firstIndex() - 1;
    }

    /** Returns a running node that another can reach, whether it is a member or not, or null. */
    @Nullable
    SimulatedRaftGroup reach(SimulatedRaftGroup from, RaftPeer to) {
        return links.reaches(from.self(), to) ? running.get(to) : null;
    }

    long storedIndex(RaftPeer member) {
        return stored.getOrDefault(member, 0L);
    }

    /** Returns a committed entry. */
    public FrameInput entry(long index) {
        FrameInput entry = committed.get((int) index - 1);
        return new FrameInput(
                index,
                entry.term(),
                entry.type(),
                entry.recordCount(),
                entry.body().duplicate());
    }

    void stopped(SimulatedRaftGroup member) {
        running.remove(member.self(), member);
    }
}
