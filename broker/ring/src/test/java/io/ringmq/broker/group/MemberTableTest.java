package io.ringmq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.Capacity;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberTableTest {
    /** The budget fits three members. */
    private final Budgets budgets = new Budgets(new Capacity(() -> 73_400, () -> 0), () -> 0);

    private final MemberTable table = new MemberTable(new MemberBudget(budgets, Share.CONSUMERS), 2);
    private final ClientEndpoint first = new FakeConnection(1).endpoint();
    private final ClientEndpoint second = new FakeConnection(2).endpoint();

    @Test
    void onlyNewMembersAndNewConnectionsCountAsChanges() {
        assertTrue(table.recordHeartbeat("g", member("a", first, 0)));
        assertFalse(table.recordHeartbeat("g", member("a", first, 10)));
        assertTrue(table.recordHeartbeat("g", member("b", second, 10)));
        assertTrue(table.recordHeartbeat("g", member("a", second, 20)));
        assertEquals(Set.of("a", "b"), table.members("g").keySet());
    }

    @Test
    void lateCloseOfTheFormerConnectionChangesNothing() {
        table.recordHeartbeat("g", member("a", first, 0));
        table.recordHeartbeat("g", member("a", second, 0));
        assertEquals(Set.of(), table.removeByConnection(first));
        assertEquals(Set.of("a"), table.members("g").keySet());
    }

    @Test
    void closedConnectionTakesItsMembersOutOfEveryGroup() {
        table.recordHeartbeat("g", member("a", first, 0));
        table.recordHeartbeat("h", member("a", first, 0));
        table.recordHeartbeat("h", member("b", second, 0));
        assertEquals(Set.of("g", "h"), table.removeByConnection(first));
        assertTrue(table.members("g").isEmpty());
        assertEquals(Set.of("b"), table.members("h").keySet());
        assertEquals(Set.of("h"), table.groups());
    }

    @Test
    void silentMembersExpire() {
        table.recordHeartbeat("g", member("a", first, 100));
        table.recordHeartbeat("g", member("b", second, 200));
        assertEquals(Set.of(), table.expire(100));
        assertEquals(Set.of("g"), table.expire(101));
        assertEquals(Set.of("b"), table.members("g").keySet());
        assertEquals(Set.of(), table.removeByConnection(first));
    }

    @Test
    void unregisteringWorksOnlyOverTheMembersOwnConnection() {
        table.recordHeartbeat("g", member("a", first, 0));
        assertFalse(table.leave("g", "a", second));
        assertTrue(table.leave("g", "a", first));
        assertFalse(table.leave("g", "a", first));
    }

    @Test
    void limitRefusesNewMembersAndKeepsExistingOnes() {
        table.recordHeartbeat("g", member("a", first, 0));
        table.recordHeartbeat("g", member("b", second, 0));
        assertBusy(() -> table.recordHeartbeat("g", member("c", first, 0)));
        table.recordHeartbeat("h", member("a", first, 0));
        assertBusy(() -> table.recordHeartbeat("i", member("a", first, 0)));
        assertFalse(table.recordHeartbeat("g", member("a", first, 1)));
        assertEquals(Set.of("a", "b"), table.members("g").keySet());
    }

    @Test
    void budgetIsReleasedHoweverAMemberLeaves() {
        table.recordHeartbeat("g", member("a", first, 0));
        table.recordHeartbeat("g", member("a", second, 5));
        table.recordHeartbeat("g", member("b", first, 0));
        table.recordHeartbeat("h", member("c", first, 5));
        table.expire(1);
        table.leave("h", "c", first);
        table.removeByConnection(second);
        assertEquals(0, budgets.all().get(0).usedBytes());
    }

    private static void assertBusy(Runnable action) {
        CommandException refused = assertThrows(CommandException.class, action::run);
        assertEquals(ResponseCode.SYSTEM_BUSY, refused.responseCode());
    }

    private static GroupMember member(String clientId, ClientEndpoint endpoint, long seenMs) {
        return new GroupMember(clientId, null, endpoint, Language.JAVA, 515, seenMs);
    }
}
