package io.ringmq.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.store.MemoryObjectStore;
import io.ringmq.client.admin.AccessRule;
import io.ringmq.client.admin.Admin;
import io.ringmq.simulation.cluster.Security;
import io.ringmq.simulation.fault.LiveSettings;
import io.ringmq.simulation.workload.Clients;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that the checks that look at the cluster, and so cannot be fed a history, fail when they should. */
class FailingChecksTest {
    private static void assertFails(String check, String detail, Consumer<Simulation> damage, String... workloads) {
        Catalog catalog = Catalog.all();
        catalog.workloads().put("damage", (simulation, random) -> {
            damage.accept(simulation);
            return unused -> {};
        });
        List<String> names =
                Stream.concat(Stream.of(workloads), Stream.of("damage")).toList();

        assertFails(check, detail, Simulation.run(new Plan(1, names, List.of(), 50), catalog));
    }

    private static void assertFails(String check, String detail, Result result) {

        assertTrue(
                result.failure() != null
                        && result.failure().kind().equals(check)
                        && result.failure().detail().contains(detail),
                result::report);
    }

    @Test
    void aProducerThatNeverWorksAgainFailsTheRun() {
        assertFails(
                "clients recover",
                "sends to sends do not succeed",
                run -> run.cluster.network.partition("producer", Set.copyOf(run.cluster.machines())),
                "sends");
    }

    @Test
    void anApplicationThatHasLostItsRightsFailsTheRun() {
        assertFails("nobody is locked out", "of application", FailingChecksTest::denyEverything, "users");
    }

    private static void denyEverything(Simulation simulation) {
        try (Admin admin = Clients.admin(simulation)) {
            admin.users()
                    .setRules(Security.APPLICATION.accessKey(), List.of(AccessRule.deny("*", AccessRule.Action.ALL)));
        }
    }

    @Test
    void aTopicThatVanishesFailsTheRun() {
        assertFails("AssertionError", "which nobody deleted", FailingChecksTest::deleteTopic, "keyed-sends");
    }

    private static void deleteTopic(Simulation simulation) {
        try (Admin admin = Clients.admin(simulation)) {
            assertTrue(admin.topics().delete("keyed-sends"));
        }
    }

    /** The letters are those of the keys of subscribers, groups, messages, ready lite topics, subscriptions and unfinished messages. */
    @ParameterizedTest
    @ValueSource(chars = {'C', 'G', 'M', 'R', 'S', 'U'})
    void aKeyOfLiteTopicsThatTheRowsDoNotExplainFailsTheRun(char kind) {
        Catalog catalog = Catalog.all();
        catalog.workloads()
                .put(
                        "damage",
                        (simulation, random) -> unused -> simulation.cluster.rings.stream()
                                .flatMap(ring -> ring.replicas.stream())
                                .forEach(replica -> copyKey(replica.state(), kind)));
        assertFails(
                "budgets equal a recount",
                "and by the rows",
                Simulation.run(new Plan(1, List.of("lite", "damage"), List.of(), 50), catalog));
    }

    /** Stores a key of a kind once more, with a last byte that no other has. */
    private static void copyKey(StateStore state, char kind) {
        try (StateBatch batch = state.newBatch()) {
            state.scan(Family.LITE, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
                if (key[Integer.BYTES] == kind && key[key.length - 1] != -1) {
                    key[key.length - 1] = -1;
                    batch.put(Family.LITE, key, value);
                }
                return true;
            });
            state.write(batch, state.appliedIndex());
        }
    }

    @Test
    void aLostRestorePointFailsTheRun() {
        Catalog catalog = Catalog.all();
        catalog.faults().put("backup", Fault.setting((settings, random) -> settings.backup = true));
        catalog.workloads().put("damage", (simulation, random) -> {
            MemoryObjectStore store = simulation.cluster.bucket.store;
            simulation.cluster.scheduler.after(9_900, () -> store.names("").forEach(name -> delete(store, name)));
            return unused -> {};
        });

        assertFails(
                "backups are complete",
                "has lost the restore point",
                Simulation.run(new Plan(1, List.of("damage"), List.of("backup"), 100), catalog));
    }

    @Test
    void aDamagedSnapshotInTheBucketFailsTheRun() {
        Catalog catalog = Catalog.all();
        catalog.faults().put("backup", Fault.setting((settings, random) -> settings.backup = true));
        catalog.workloads().put("damage", (simulation, random) -> {
            MemoryObjectStore store = simulation.cluster.bucket.store;
            simulation.cluster.scheduler.after(
                    9_900,
                    () -> store.names("").stream()
                            .filter(name -> name.contains("/files/"))
                            .forEach(name -> store.flipBit(name, 99)));
            return unused -> {};
        });

        assertFails(
                "backups restore the state",
                "is damaged",
                Simulation.run(new Plan(1, List.of("damage"), List.of("backup"), 200), catalog));
    }

    private static void delete(MemoryObjectStore store, String name) {
        try {
            store.delete(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aSettingThatTheRingsDoNotTakeFailsTheRun() {
        assertFails(
                "settings take effect",
                "does not have the settings",
                run -> new LiveSettings(run).set("groupExpirySec", "soon"));
    }
}
