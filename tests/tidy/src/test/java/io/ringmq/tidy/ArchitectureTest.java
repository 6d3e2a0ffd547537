package io.ringmq.tidy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.client.internal.Internal;
import io.ringmq.client.producer.SendException;
import io.ringmq.client.route.TopicNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Enforces the dependency arrows of ARCHITECTURE.md and the house rules about dependencies and the shapes of classes.
 * Each rule says what to do instead.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // imports the classes once
@Tag("slow")
class ArchitectureTest {
    private static final int MAX_INTERFACE_METHODS = 10;

    private static final Path BROKER = Path.of("../../broker/ring/src/main/java/io/ringmq/broker");

    /** The packages of client operations, and the classes of other packages that they depend on. */
    private static final Pattern OPERATIONS = Pattern.compile(
            "(send|pop|pull|offset|transaction|timer|lock|group|reply|message|filter|state|table|compaction)/\\w+"
                    + "|call/(Operation|Outcome|Refusal|TopicRights|WaitingRequests)|proposal/(Proposals|Proposer)"
                    + "|budget/(Budgets?|ByteCost)"
                    + "|topic/(TopicResolver|CreationPolicy)|access/Authorizer");

    /** The classes among them that form the remoting adapter. */
    private static final Pattern ADAPTERS = Pattern.compile(
            ".*(Feature|Handlers?|Wire|Relay|/Remoting\\w+|/ConsumerExchange|/TraceFields|/Table(ReadCall|Watchers)|/RowMaintenance)");

    /**
     * The imports that an adapter may use and an operation may not. The exceptions are memory, logging and plain
     * values.
     */
    private static final Pattern WIRE = Pattern.compile(
            "import (static )?io\\.ringmq\\.(broker\\.call\\.Remoting|remoting\\.(protocol|header|transport)\\."
                    + "(?!(PooledBody|FairShare|MemoryPlan\\.Share|ThrottledLog|TokenBucket|Language|ConnectionClosedException);)).*");

    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.ringmq");

    @TestFactory
    Stream<DynamicTest> rules() {
        return Stream.of(
                        arrows(),
                        noPackageCycles(),
                        applyIsNoMigration(),
                        checkerKnowsHistoriesOnly(),
                        jraftStaysInRaft(),
                        theAwsSdkStaysInItsAdapter(),
                        nettyStaysInTransports(),
                        grpcStaysInItsAdapter(),
                        sdkInternalsStayInside(),
                        theSdkLogsWithOldSlf4jToo(),
                        noGrabBagNames(),
                        noSleeping(),
                        clocksAreParameters(),
                        noMutableStatics(),
                        smallInterfaces())
                .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(classes)));
    }

    @TestFactory
    Stream<DynamicTest> ports() {
        return PortRules.all().map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(classes)));
    }

    @Test
    void theReplicatedStateReachesNoClockTimerOrTransport() {
        assertEquals(
                List.of(),
                ReplicatedState.forbiddenDependencies(classes, RingParts.class),
                "apply depends only on the state and the record; let the leader put the time or the decision into the record");
        assertNotEquals(List.of(), ReplicatedState.forbiddenDependencies(classes, Ring.class), "a ring has timers");
    }

    /** Reads the sources: response codes are constants, which leave no trace in byte code. */
    @Test
    void operationsImportNoWire() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(BROKER)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = BROKER.relativize(file).toString().replace(".java", "");
                if (OPERATIONS.matcher(name).matches()
                        && !ADAPTERS.matcher(name).matches()) {
                    Files.readAllLines(file).stream()
                            .filter(WIRE.asMatchPredicate())
                            .forEach(line -> found.add(name + ": " + line));
                }
            }
        }
        assertEquals(
                List.of(),
                found,
                "an operation takes a Call and throws a RefusedException; parse and respond in a class named *Wire or *Handler");
    }

    private static LayeredArchitecture modules() {
        return layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("remoting")
                .definedBy("io.ringmq.remoting..")
                .layer("management")
                .definedBy("io.ringmq.server..")
                .layer("store")
                .definedBy("io.ringmq.store..")
                .layer("raft")
                .definedBy("io.ringmq.raft..")
                .layer("backup")
                .definedBy("io.ringmq.backup..")
                .layer("broker")
                .definedBy("io.ringmq.broker..")
                .layer("namesrv")
                .definedBy("io.ringmq.namesrv..")
                .layer("client")
                .definedBy("io.ringmq.client..")
                .layer("opentelemetry")
                .definedBy("io.ringmq.opentelemetry..")
                .layer("examples")
                .definedBy("io.ringmq.examples..")
                .layer("cli")
                .definedBy("io.ringmq.cli..")
                .layer("admin")
                .definedBy("io.ringmq.admin..")
                .layer("console")
                .definedBy("io.ringmq.console..")
                .layer("backup-cli")
                .definedBy("io.ringmq.backupcli..")
                .layer("training")
                .definedBy("io.ringmq.training..");
    }

    private static ArchRule arrows() {
        return modules()
                .whereLayer("training")
                .mayOnlyAccessLayers("client", "remoting")
                .whereLayer("console")
                .mayOnlyAccessLayers("management", "admin", "remoting")
                .whereLayer("remoting")
                .mayNotAccessAnyLayer()
                .whereLayer("store")
                .mayNotAccessAnyLayer()
                .whereLayer("raft")
                .mayOnlyAccessLayers("store")
                .whereLayer("backup-cli")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("backup")
                .mayOnlyAccessLayers("raft", "store")
                .whereLayer("management")
                .mayOnlyAccessLayers("remoting")
                .whereLayer("namesrv")
                .mayOnlyAccessLayers("management", "remoting")
                .whereLayer("client")
                .mayOnlyAccessLayers("remoting")
                .whereLayer("opentelemetry")
                .mayOnlyAccessLayers("client", "remoting")
                .whereLayer("examples")
                .mayOnlyAccessLayers("client", "opentelemetry", "remoting")
                .whereLayer("cli")
                .mayOnlyAccessLayers("client", "admin", "management", "remoting")
                .whereLayer("admin")
                .mayOnlyAccessLayers("management", "remoting")
                .whereLayer("broker")
                .mayOnlyAccessLayers("backup", "raft", "store", "namesrv", "console", "admin", "management", "remoting")
                .as("modules depend along the arrows of ARCHITECTURE.md");
    }

    private static ArchRule noPackageCycles() {
        return slices().matching("io.ringmq.(**)")
                .should()
                .beFreeOfCycles()
                // Users catch both by these names, and one is a subclass of the other.
                .ignoreDependency(TopicNotFoundException.class, SendException.class)
                .as("packages have no cycles");
    }

    private static ArchRule applyIsNoMigration() {
        return noClasses()
                .that()
                .resideInAnyPackage("io.ringmq.cli.apply..", "io.ringmq.cli.brokers..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.ringmq.cli.migrate..", "io.ringmq.cli.rings..")
                .as("apply knows nothing of migrations and retirements; put what they share into io.ringmq.admin.move");
    }

    private static ArchRule checkerKnowsHistoriesOnly() {
        return noClasses()
                .that()
                .resideInAnyPackage("io.ringmq.chaos.history..", "io.ringmq.chaos.check..")
                .should()
                .dependOnClassesThat(new DescribedPredicate<>("belong to the rest of RingMQ") {
                    @Override
                    public boolean test(JavaClass type) {
                        String name = type.getPackageName();
                        return name.startsWith("io.ringmq.")
                                && !name.startsWith("io.ringmq.chaos.history")
                                && !name.startsWith("io.ringmq.chaos.check");
                    }
                })
                .as("the checker knows histories only, so that it can not share a mistake with what it checks");
    }

    private static ArchRule jraftStaysInRaft() {
        return noClasses()
                .that()
                .resideOutsideOfPackage("io.ringmq.raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay..")
                .as("only raft knows JRaft; use io.ringmq.raft.RaftGroup");
    }

    private static ArchRule theAwsSdkStaysInItsAdapter() {
        return noClasses()
                .that()
                .resideOutsideOfPackage("io.ringmq.backup.s3")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon..")
                .as("a node without a bucket loads nothing of the AWS SDK; use io.ringmq.backup.store.ObjectStore");
    }

    private static ArchRule nettyStaysInTransports() {
        return noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.ringmq.remoting..",
                        "io.ringmq.raft..",
                        "io.ringmq.server..",
                        "io.ringmq.broker.grpc.transport")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .as("only the transports know Netty; use io.ringmq.remoting.transport");
    }

    private static ArchRule grpcStaysInItsAdapter() {
        return noClasses()
                .that()
                .resideInAPackage("io.ringmq.broker..")
                .and()
                .resideOutsideOfPackage("io.ringmq.broker.grpc..")
                .and()
                .doNotHaveSimpleName("NodeGrpc")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "apache.rocketmq..", "com.google.common..", "io.ringmq.broker.grpc..")
                .as("a node without grpcPort loads nothing of gRPC; reach the service through NodeGrpc or ServedRings");
    }

    private static ArchRule theSdkLogsWithOldSlf4jToo() {
        return noClasses()
                .that()
                .resideInAnyPackage("io.ringmq.client..", "io.ringmq.remoting..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.slf4j.spi..", "org.slf4j.event..")
                .as("an application may have SLF4J 1.7, which lacks the fluent API; call info, warn and the like");
    }

    private static ArchRule sdkInternalsStayInside() {
        return noClasses()
                .that()
                .resideOutsideOfPackage("io.ringmq.client..")
                .should()
                .dependOnClassesThat()
                .areAnnotatedWith(Internal.class)
                .as("only the SDK uses what it marks @Internal; use what its package documentation names");
    }

    private static ArchRule noGrabBagNames() {
        return noClasses()
                .should()
                .haveSimpleNameEndingWith("Manager")
                .orShould()
                .haveSimpleNameEndingWith("Util")
                .orShould()
                .haveSimpleNameEndingWith("Utils")
                .orShould()
                .haveSimpleNameEndingWith("Helper")
                .orShould()
                .haveSimpleNameEndingWith("Impl")
                .as("a class is named after what it is, not Manager, Util, Helper or Impl");
    }

    private static ArchRule noSleeping() {
        return noClasses()
                .should()
                .callMethod(Thread.class, "sleep", long.class)
                .as("nothing sleeps; schedule, or wait for the condition");
    }

    private static ArchRule clocksAreParameters() {
        return noClasses()
                .that(new DescribedPredicate<>("are not composition roots") {
                    @Override
                    public boolean test(JavaClass type) {
                        return !CompositionRoots.contains(type.getName());
                    }
                })
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .as("time is a parameter: take a Clock or LongSupplier, and let a composition root pass the real one");
    }

    private static ArchRule noMutableStatics() {
        return fields().that()
                .areStatic()
                .should()
                .beFinal()
                .as("no static field can change; make it a field of the object that owns it");
    }

    private static ArchRule smallInterfaces() {
        return classes()
                .that()
                .areInterfaces()
                .should(new ArchCondition<>("have at most ten methods") {
                    @Override
                    public void check(JavaClass type, ConditionEvents events) {
                        long count = type.getMethods().stream()
                                .filter(m -> !m.getModifiers().contains(JavaModifier.STATIC))
                                .filter(m -> m.getModifiers().contains(JavaModifier.PUBLIC))
                                // Redeclared to narrow what it throws; it is no method of the interface's own.
                                .filter(m -> !m.getName().equals("close"))
                                .count();
                        if (count > MAX_INTERFACE_METHODS) {
                            events.add(SimpleConditionEvent.violated(type, type.getName() + " has " + count));
                        }
                    }
                })
                .as("interfaces have at most ten methods; split them by who uses them");
    }
}
