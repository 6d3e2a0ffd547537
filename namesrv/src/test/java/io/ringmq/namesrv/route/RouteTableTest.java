package io.ringmq.namesrv.route;

import static io.ringmq.namesrv.route.Brokers.RING;
import static io.ringmq.namesrv.route.Brokers.broker;
import static io.ringmq.namesrv.route.Brokers.on;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.namesrv.route.RegistrationResult.Refusal;
import io.ringmq.remoting.cluster.RingFlags;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RouteTableTest {
    private static final long TIMEOUT_MS = BrokerIdentity.DEFAULT_TIMEOUT_MS;

    private RouteTable table = RouteTable.EMPTY;
    private long nowMs = 1_000;

    @Test
    void aRingOfThreeIsRoutedUnderTheIdsOfItsReplicas() {
        ringOfThree();

        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses());
        assertEquals(Brokers.FOUR, table.route("T").get(0).queues());
        assertEquals(List.of(), table.route("unknown"));
    }

    @Test
    void severalConnectionsCloseInOneChange() {
        ringOfThree();
        register(on("r1", "x", 0, new TopicVersion(5, 1, 1)));
        RouteTable before = table;
        table = table.heartbeat("r1", "x", "x", ++nowMs).connectionsClosed(Set.of("b", "d", "client"), nowMs);
        assertEquals(Map.of(0L, "a"), table.brokers("r0").orElseThrow().byId());
        assertEquals(List.of("r0"), table.changedSince(before));
    }

    @Test
    void theLastRingServesWatchQueuesForTheRealQueuesOfAllRings() {
        TopicQueues watched = new TopicQueues(1, 1, TopicQueues.READ, RingFlags.watchFlags(4));
        for (String ring : List.of("r0", "r1")) {
            BrokerRegistration leader = on(ring, ring + "a", 0, new TopicVersion(1, 1, 1));
            register(new BrokerRegistration(
                    leader.broker(), leader.version(), Map.of("%RETRY%g", watched), ring + "a", true));
            register(on(ring, ring + "b", 5, leader.version()));
        }
        TopicLocation queues = table.watchQueues("%RETRY%g").orElseThrow();
        assertEquals("r1~watch", queues.brokers().brokerName());
        assertEquals(Map.of(1L, "r1b"), queues.brokers().byId());
        assertEquals(new TopicQueues(8, 0, TopicQueues.READ, 0), queues.queues());

        table = table.connectionClosed("r1b", nowMs);
        assertEquals(
                "r0~watch",
                table.watchQueues("%RETRY%g").orElseThrow().brokers().brokerName());
    }

    @Test
    void aFollowerThatItsLeaderDoesNotHearIsNoStandby() {
        ringOfThree();
        BrokerRegistration leader = broker("a", 0, 5, "T");
        register(new BrokerRegistration(
                leader.broker(), leader.version(), leader.topics(), "a", true, leader.part(), 0, "", Set.of(1L)));
        assertEquals(Map.of(0L, "d"), standbyOf("T"));
        register(leader);
        assertEquals(Map.of(0L, "b"), standbyOf("T"));
    }

    @Test
    void standbyNameRoutesToAFollower() {
        ringOfThree();
        TopicLocation standby = table.routeWithStandbys("T").get(1);
        assertEquals("r0-standby", standby.brokers().brokerName());
        assertEquals(Map.of(0L, "b"), standby.brokers().byId());
        assertEquals(List.of("r0:0", "r0:1", "r0:2", "r0-standby:0"), written("T"));
        assertEquals(4, table.routeWithStandbys("T").get(0).queues().readQueues());

        table = table.connectionClosed("b", nowMs);
        assertEquals(Map.of(0L, "d"), standbyOf("T"));

        table = table.connectionClosed("d", nowMs);
        assertEquals(List.of("r0:0", "r0:1", "r0:2", "r0:3"), written("T"), "the last queue goes home");
        assertEquals(List.of(), table.standbys());
    }

    @Test
    void aSingleQueueIsShownTwiceIfNoOtherRingHasTheTopic() {
        TopicQueues singleQueue = new TopicQueues(1, 1, TopicQueues.READ | TopicQueues.WRITE, 0);
        registerWith(broker("a", 0, 5), singleQueue);
        register(broker("b", 1, 5));
        assertEquals(List.of("r0:0", "r0-standby:0"), written("T"));

        registerWith(on("r1", "x", 0, new TopicVersion(5, 1, 1)), singleQueue);
        register(on("r1", "y", 1, new TopicVersion(5, 1, 1)));
        assertEquals(List.of("r0:0", "r1:0"), written("T"));
    }

    @Test
    void theBrokersOwnTopicsHaveNoStandby() {
        for (String topic : List.of("%RETRY%g", "%DLQ%g", "TBW102", "RMQ_SYS_TRACE_TOPIC")) {
            table = RouteTable.EMPTY;
            register(broker("a", 0, 5, topic));
            register(broker("b", 1, 5));
            assertEquals(1, table.routeWithStandbys(topic).size(), topic);
        }
    }

    /** Returns the queues that a stock producer lists, in its order. */
    private List<String> written(String topic) {
        return table.routeWithStandbys(topic).stream()
                .flatMap(location -> IntStream.range(0, location.queues().writeQueues())
                        .mapToObj(queue -> location.brokers().brokerName() + ":" + queue))
                .toList();
    }

    private Map<Long, String> standbyOf(String topic) {
        return table.routeWithStandbys(topic).get(1).brokers().byId();
    }

    private void registerWith(BrokerRegistration registration, TopicQueues queues) {
        register(new BrokerRegistration(
                registration.broker(), registration.version(), Map.of("T", queues), registration.connectionId(), true));
    }

    @Test
    void unwillingFollowerBecomesStandbyOnlyAsALastResort() {
        ringOfThree();
        register(Brokers.notOfferingStandby(broker("b", 1, 5)));
        assertEquals(Map.of(0L, "d"), standbyOf("T"));
        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses(), "it can be read from as before");
        heartbeat("b");
        assertEquals(Map.of(0L, "d"), standbyOf("T"), "a sign of life is no offer");

        table = table.connectionClosed("d", nowMs);
        assertEquals(Map.of(0L, "b"), standbyOf("T"));

        ringOfThree();
        assertEquals(Map.of(0L, "b"), standbyOf("T"), "it offers again");
    }

    @Test
    void onlyRingsAndWritableTopicsHaveAStandby() {
        register(broker("a", 0, 0, "T"));
        register(broker("b", 1, 0, "T"));
        assertEquals(1, table.routeWithStandbys("T").size());

        table = RouteTable.EMPTY;
        ringOfThree();
        table = table.wipeWritePermission(RING);
        assertEquals(1, table.routeWithStandbys("T").size());
    }

    @Test
    void topicsComeFromTheLeaderOnly() {
        register(broker("b", 1, 5, "fromFollower"));
        assertEquals(Set.of(), table.topics(null));

        register(broker("a", 0, 5, "fromLeader"));
        register(on(RING, "b", 1, new TopicVersion(5, 1, 9), "fromFollower"));
        assertEquals(Set.of("fromLeader"), table.topics(null));
    }

    @Test
    void aNewLeaderReplacesTheOldOneImmediately() {
        ringOfThree();

        RegistrationResult result = register(broker("b", 0, 6, "T", "U"));

        assertNull(result.refusal());
        assertEquals("b", leaderOf(result));
        assertEquals(Map.of(0L, "b", 2L, "d"), addresses());
        assertEquals(Set.of("T", "U"), table.topics(null));
    }

    @Test
    void aDeposedLeaderChangesNothingAndLearnsItsSuccessor() {
        ringOfThree();
        register(broker("b", 0, 6, "T", "U"));
        RouteTable before = table;

        RegistrationResult result = register(broker("a", 0, 5, "stale"));

        assertEquals(Refusal.OUTDATED, result.refusal());
        assertEquals("b", leaderOf(result));
        assertEquals(before, table);
    }

    @Test
    void aDeposedLeaderThatCorrectsItselfBecomesAFollower() {
        ringOfThree();
        register(broker("b", 0, 6, "T"));
        register(broker("a", 1, 6));

        assertEquals(Map.of(0L, "b", 1L, "a", 2L, "d"), addresses());
    }

    @Test
    void theHighestTermOutlivesAllMembersOfTheGroup() {
        ringOfThree();
        for (String connection : List.of("a", "b", "d")) {
            table = table.connectionClosed(connection, nowMs);
        }
        assertEquals(List.of(), table.brokers());

        assertEquals(Refusal.OUTDATED, register(broker("a", 0, 4, "T")).refusal());
        assertNull(register(broker("a", 0, 5, "T")).refusal());
    }

    @Test
    void theHighestTermIsForgottenAfterAWhile() {
        register(broker("a", 0, 5, "T"));
        table = table.connectionClosed("a", nowMs);
        table = table.scan(nowMs + RouteTable.TERM_RETENTION_MS - 1);
        assertEquals(5, table.highestTerm(RING));

        table = table.scan(nowMs + RouteTable.TERM_RETENTION_MS);

        assertEquals(0, table.highestTerm(RING));
        assertNull(register(broker("a", 0, 1, "T")).refusal());
    }

    @Test
    void anOlderRegistrationOfTheSameAddressIsOutdated() {
        ringOfThree();
        register(broker("b", 1, 7));

        assertEquals(Refusal.OUTDATED, register(broker("b", 2, 6)).refusal());
        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses());
    }

    @Test
    void anAddressHoldsOneId() {
        ringOfThree();
        register(broker("b", 7, 5));

        assertEquals(Map.of(0L, "a", 7L, "b", 2L, "d"), addresses());
    }

    @Test
    void aDisconnectedLeaderStaysVisibleUntilTheNextOneRegisters() {
        ringOfThree();
        table = table.connectionClosed("a", nowMs);
        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses());

        register(broker("d", 0, 6, "T"));
        assertEquals(Map.of(0L, "d", 1L, "b"), addresses());
    }

    @Test
    void aDisconnectedLeaderIsShownNoLongerThanItsTimeout() {
        ringOfThree();
        table = table.connectionClosed("a", nowMs);
        long lastSeenMs = nowMs;
        nowMs += TIMEOUT_MS - 1;
        heartbeat("b");
        heartbeat("d");
        table = table.scan(nowMs);
        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses());

        table = table.scan(lastSeenMs + TIMEOUT_MS);
        assertEquals(Map.of(1L, "b", 2L, "d"), addresses());
        assertEquals(Set.of("T"), table.topics(null), "followers go on serving reads");
    }

    @Test
    void formerLeaderStaysVisibleUntilItsSuccessorRegisters() {
        ringOfThree();
        register(broker("a", 3, 5));
        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses());

        register(broker("b", 0, 6, "T"));
        assertEquals(Map.of(0L, "b", 2L, "d", 3L, "a"), addresses());
    }

    @Test
    void theRouteIsRemovedWithTheLastReplica() {
        register(broker("a", 0, 5, "T"));
        register(broker("b", 1, 5));
        table = table.connectionClosed("a", nowMs);
        table = table.connectionClosed("b", nowMs);

        assertEquals(List.of(), table.route("T"));
        assertEquals(Optional.empty(), table.brokers(RING));
    }

    @Test
    void theLeaderOfASingleNodeRingIsRemovedImmediately() {
        register(broker("a", 0, 5, "T"));
        table = table.connectionClosed("a", nowMs);

        assertEquals(List.of(), table.route("T"));
    }

    @Test
    void closingAnOldConnectionDoesNotRemoveABrokerThatReconnected() {
        ringOfThree();
        BrokerRegistration again = broker("a", 0, 5, "T");
        register(new BrokerRegistration(again.broker(), again.version(), again.topics(), "a2", true));
        table = table.connectionClosed("a", nowMs);
        heartbeatOver("b", "b2");
        table = table.connectionClosed("b", nowMs);

        assertEquals(Map.of(0L, "a", 1L, "b", 2L, "d"), addresses());
        assertEquals("a", table.brokers(RING).orElseThrow().byId().get(0L));
    }

    @Test
    void aSilentBrokerExpiresExactlyAtItsTimeout() {
        ringOfThree();
        long registeredMs = nowMs;
        nowMs += 10_000;
        heartbeat("a");
        heartbeat("b");

        table = table.scan(registeredMs + TIMEOUT_MS - 1);
        assertEquals(3, addresses().size());
        table = table.scan(registeredMs + TIMEOUT_MS);
        assertEquals(Map.of(0L, "a", 1L, "b"), addresses());
    }

    @Test
    void aBrokerMayAskForAShorterTimeout() {
        BrokerIdentity broker = new BrokerIdentity("c", RING, 0, "a", "", 3_000);
        register(new BrokerRegistration(broker, new TopicVersion(1, 1, 1), Brokers.queues("T"), "a", true));

        table = table.scan(nowMs + 2_999);
        assertEquals(1, table.routeWithStandbys("T").size());
        table = table.scan(nowMs + 3_000);
        assertEquals(0, table.route("T").size());
    }

    @Test
    void aHeartbeatOfAnUnknownBrokerIsIgnored() {
        table = table.heartbeat("nobody", "a", "a", nowMs);
        heartbeat("nobody");
        assertEquals(RouteTable.EMPTY, table);
    }

    @Test
    void aFollowerThatUnregistersIsGone() {
        ringOfThree();
        table = table.unregister(RING, "b", nowMs);
        assertEquals(Map.of(0L, "a", 2L, "d"), addresses());
    }

    @Test
    void aLateUnregistrationOfTheOldLeaderDoesNotTouchTheNewOne() {
        ringOfThree();
        register(broker("b", 0, 6, "T"));
        table = table.unregister(RING, "a", nowMs);
        assertEquals(Map.of(0L, "b", 2L, "d"), addresses());
    }

    @Test
    void theSameVersionDoesNotBringADeletedTopicBack() {
        register(broker("a", 0, 5, "T", "U"));
        table = table.deleteTopic("T", null);
        assertEquals(Set.of("U"), table.topics(null));

        register(broker("a", 0, 5, "T", "U"));
        assertEquals(Set.of("U"), table.topics(null));
        register(on(RING, "a", 0, new TopicVersion(5, 1, 2), "T", "U"));
        assertEquals(Set.of("T", "U"), table.topics(null));
    }

    @Test
    void aTopicIsDeletedFromTheNamedClusterOnly() {
        register(broker("a", 0, 5, "T"));
        table = table.deleteTopic("T", "other");
        assertEquals(Set.of("T"), table.topics("c"));
        table = table.deleteTopic("T", "c");
        assertEquals(Set.of(), table.topics("c"));
    }

    @Test
    void aLeadersNewVersionReplacesTheTopics() {
        register(broker("a", 0, 5, "T", "U"));
        register(on(RING, "a", 0, new TopicVersion(5, 2, 2), "U", "V"));
        assertEquals(Set.of("U", "V"), table.topics(null));
    }

    @Test
    void wipedWritePermissionSurvivesRegistrationsUntilItIsAddedAgain() {
        ringOfThree();
        table = table.wipeWritePermission(RING);
        register(on(RING, "b", 0, new TopicVersion(6, 2, 2), "T"));
        assertEquals(TopicQueues.READ, table.route("T").get(0).queues().permissions());

        table = table.addWritePermission(RING);
        assertEquals(6, table.route("T").get(0).queues().permissions());
    }

    @Test
    void aTopicOnTwoRingsHasTwoLocationsInOrder() {
        register(on("r1", "x", 0, new TopicVersion(1, 1, 1), "T"));
        register(broker("a", 0, 5, "T"));
        assertEquals(
                List.of(RING, "r1"),
                table.route("T").stream()
                        .map(location -> location.brokers().brokerName())
                        .toList());
    }

    @Test
    void aBrokerNameBelongsToOneClusterWhileAnyReplicaIsAlive() {
        ringOfThree();
        BrokerIdentity unknown = new BrokerIdentity("other", RING, 0, "x", "", 0);
        BrokerRegistration claim = new BrokerRegistration(unknown, new TopicVersion(9, 1, 1), Map.of(), "x", true);
        assertEquals(Refusal.NAME_TAKEN, register(claim).refusal());

        for (String connection : List.of("a", "b", "d")) {
            table = table.connectionClosed(connection, nowMs);
        }
        assertNull(register(claim).refusal());
        assertEquals("other", table.brokers(RING).orElseThrow().cluster());
    }

    @Test
    void apacheBrokersFollowTheirOwnRules() {
        register(Brokers.apacheBroker("m", 0, "T"));
        register(Brokers.apacheBroker("s", 1));
        register(Brokers.apacheBroker("m", 0, "U"));
        assertEquals(Set.of("T", "U"), table.topics(null), "portions are merged");

        table = table.connectionClosed("m", nowMs);
        assertEquals(Map.of(1L, "s"), addresses(), "no id 0 is kept");
        assertNull(register(Brokers.apacheBroker("m2", 0, "T")).refusal());
        assertEquals(Map.of(0L, "m2", 1L, "s"), addresses());
    }

    @Test
    void theNumberOfReplicasIsBounded() {
        for (int id = 0; id < RouteTable.MAX_REPLICAS; id++) {
            assertNull(register(broker("h" + id, id, 1)).refusal());
        }
        assertEquals(Refusal.TABLE_FULL, register(broker("more", 1_000, 1)).refusal());
    }

    @Test
    void namesOfEmptyGroupsAreEvictedForLiveOnes() {
        TopicVersion version = new TopicVersion(1, 1, 1);
        for (int i = 0; i < RouteTable.MAX_BROKER_NAMES; i++) {
            register(on("r" + i, "h" + i, 0, version));
        }
        assertEquals(
                Refusal.TABLE_FULL, register(on("more", "more", 0, version)).refusal());

        table = table.connectionClosed("h7", nowMs);
        assertNull(register(on("more", "more", 0, version)).refusal());
        assertEquals(0, table.highestTerm("r7"));
        assertEquals(1, table.highestTerm("more"));
    }

    @Test
    void theVersionIsThatOfTheLastRegistration() {
        register(broker("a", 0, 5, "T"));
        assertEquals(Optional.of(new TopicVersion(5, 1, 1)), table.version(RING, "a"));
        assertEquals(Optional.empty(), table.version(RING, "b"));
        assertTrue(table.version("other", "a").isEmpty());
    }

    private void ringOfThree() {
        register(broker("b", 1, 5));
        register(broker("a", 0, 5, "T"));
        register(broker("d", 2, 5));
    }

    private RegistrationResult register(BrokerRegistration registration) {
        RegistrationResult result = table.register(registration, nowMs);
        table = result.table();
        return result;
    }

    private void heartbeat(String address) {
        heartbeatOver(address, address);
    }

    private void heartbeatOver(String address, String connection) {
        table = table.heartbeat(RING, address, connection, nowMs);
    }

    private Map<Long, String> addresses() {
        return table.brokers(RING).orElseThrow().byId();
    }

    private static String leaderOf(RegistrationResult result) {
        return Objects.requireNonNull(result.leader()).address();
    }

    @Test
    void aRunningRingKeepsItsNameAgainstAnotherHistory() {
        BrokerRegistration restored = Brokers.broker("new:1", 0, 3_000_000_000_000L, "t");
        RouteTable empty = RouteTable.withCapacity(1 << 20);
        RouteTable led = empty.register(Brokers.broker("old:1", 0, 5, "t"), 0).table();
        RouteTable forgotten = empty.register(Brokers.broker("old:2", 2, 5), 0).table();
        RouteTable electing =
                forgotten.register(Brokers.broker("old:3", 3, 5), 0).table();
        assertNotNull(led.register(restored, 0).refusal());
        assertNotNull(electing.register(restored, 0).refusal());

        RouteTable replaced = forgotten.register(restored, 0).table();
        assertTrue(replaced.version(Brokers.RING, "new:1").isPresent());
        assertTrue(replaced.version(Brokers.RING, "old:2").isEmpty());
        assertNotNull(replaced.register(Brokers.broker("old:2", 2, 5), 0).refusal());
    }
}
