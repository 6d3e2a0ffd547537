package io.ringmq.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the applications of {@code client/examples}, copied out of this checkout, resolve RingMQ's artifacts,
 * compile, and pass their tests against a ring. Their local Maven repository starts with all third-party artifacts, so
 * that nothing is downloaded twice, and with none of RingMQ's.
 */
class ApplicationIT {
    private static final long MINUTES = 10;
    private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
    private static final List<String> MODULES = List.of("remoting", "client", "opentelemetry", "testing");

    @TempDir
    private Path directory;

    @BeforeEach
    void copyThirdPartyArtifacts() throws IOException {
        Path known = Path.of(System.getProperty("localRepository"));
        link(known, local(), "io");
        link(known.resolve("io"), local().resolve("io"), "ringmq");
    }

    private static void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                if (!entry.endsWith(except)) {
                    Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
                }
            }
        }
    }

    private Path local() {
        return directory.resolve("local repository");
    }

    private Path publish() throws IOException, InterruptedException {
        Path folder = directory.resolve("maven repository");
        run(HOME, HOME.resolve("packaging/maven-repository").toString(), "--no-build", folder.toString());
        return folder;
    }

    @Test
    void findPomsThatNeedNoParent() throws IOException, InterruptedException {
        try (Stream<Path> files = Files.walk(publish())) {
            List<Path> poms =
                    files.filter(file -> file.toString().endsWith(".pom")).toList();
            assertEquals(MODULES.size(), poms.size());
            for (Path pom : poms) {
                String text = Files.readString(pom);
                assertFalse(text.contains("<parent>") || text.contains("<repositories>"), text);
            }
        }
    }

    @LongRun
    @Test
    void passTheirTestsWithTheRepositoryFolder() throws IOException, InterruptedException {
        test(publish(), "application", "rocketmq-application");
    }

    @LongRun
    @Test
    void passTheirTestsUnderSpring() throws IOException, InterruptedException {
        test(publish(), "spring-application", "rocketmq-spring-application", "spring-cloud-stream-application");
    }

    @LongRun
    @Test
    void passTheirTestsAfterAnInstallationFromAClone() throws IOException, InterruptedException {
        Path clone = cloneOfHome();
        run(
                clone,
                "mvn",
                "-B",
                "-q",
                "-Dmaven.repo.local=" + local(),
                "install",
                "-DskipTests",
                "-Dringmq.lint=false",
                "-pl",
                "client,client/testing",
                "-am");
        test(directory.resolve("nothing"), "application");
    }

    @LongRun
    @Test
    void findSourcesAndJavadoc() throws IOException, InterruptedException {
        Path clone = cloneOfHome();
        run(clone, clone.resolve("packaging/maven-repository").toString());
        for (String type : List.of(
                "io/ringmq/client/producer/Producer",
                "io/ringmq/remoting/access/Credentials",
                "io/ringmq/remoting/body/MessageQueue")) {
            assertSdkHas(clone, "[0-9].jar", type + ".class");
            assertSdkHas(clone, "-sources.jar", type + ".java");
            assertSdkHas(clone, "-javadoc.jar", type + ".html");
        }
    }

    private static void assertSdkHas(Path clone, String jarEnd, String entry) throws IOException {
        try (Stream<Path> files = Files.walk(clone.resolve("dist/maven/io/ringmq/ringmq-client"))) {
            Path jar = files.filter(file -> file.toString().matches(".*" + jarEnd))
                    .findAny()
                    .orElseThrow();
            try (ZipFile content = new ZipFile(jar.toFile())) {
                assertNotNull(content.getEntry(entry), jar + " lacks " + entry);
            }
        }
    }

    /** Clones the repository, so that only committed files are used, as for any other user. */
    private Path cloneOfHome() throws IOException, InterruptedException {
        Path clone = directory.resolve("clone");
        run(directory, "git", "clone", "-q", "--depth", "1", HOME.toUri().toString(), clone.toString());
        return clone;
    }

    /** Runs the Maven tests of example applications that were copied elsewhere. */
    private void test(Path repository, String... applications) throws IOException, InterruptedException {
        Path all = Files.createDirectory(directory.resolve("applications"));
        StringBuilder modules = new StringBuilder();
        for (String application : applications) {
            run(
                    HOME,
                    "cp",
                    "-r",
                    HOME.resolve("client/examples").resolve(application).toString(),
                    all.toString());
            modules.append("<module>").append(application).append("</module>");
        }
        Files.writeString(
                all.resolve("pom.xml"),
                "<project><modelVersion>4.0.0</modelVersion><groupId>all</groupId><artifactId>all</artifactId>"
                        + "<version>1</version><packaging>pom</packaging><modules>" + modules + "</modules></project>");
        run(all, "mvn", "-B", "-Dmaven.repo.local=" + local(), "-Dringmq.repository=" + repository.toUri(), "test");
    }

    private void run(Path where, String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", ".log");
        Process process = new ProcessBuilder(command)
                .directory(where.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(MINUTES, TimeUnit.MINUTES);
        if (!ended) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        String printed = Files.readString(output);
        assertTrue(ended && process.exitValue() == 0, () -> String.join(" ", command) + "\n" + printed);
    }
}
