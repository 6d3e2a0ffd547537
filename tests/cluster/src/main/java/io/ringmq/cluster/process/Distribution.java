package io.ringmq.cluster.process;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The build's output: the class path of every module that is started as a process.
 *
 * @param home the root of the repository, or of an unpacked package, which has only servers
 */
public record Distribution(Path home) {
    private static final String HOME_PROPERTY = "ringmq.home";
    private static final String CALLER_PROPERTY = "ringmq.callerDir";

    /** The repository named by the system property {@value #HOME_PROPERTY}, which the launch scripts and the build set. */
    public static Distribution fromSystemProperty() {
        String home = System.getProperty(HOME_PROPERTY);
        if (home == null) {
            throw new IllegalStateException("set -D" + HOME_PROPERTY + " to the root of the repository");
        }
        return new Distribution(Path.of(home).toAbsolutePath());
    }

    /** Returns the path by which the user of this program would run another script in scripts/. */
    public String launcher(String name) {
        String callerDir = System.getProperty(CALLER_PROPERTY);
        Path script = Path.of("scripts", name);
        return callerDir == null || home.equals(Path.of(callerDir))
                ? script.toString()
                : home.resolve(script).toString();
    }

    public boolean isPackage() {
        return Files.exists(home.resolve("lib/broker.args"));
    }

    /** Returns the command that starts a server of a package, with the Java and the options that it ships. */
    public List<String> packagedServer(String program, List<String> jvmOptions, List<String> arguments) {
        String variable = program.equals("broker") ? "RINGMQ_JAVA_OPTS" : "RINGMQ_NAMESRV_JAVA_OPTS";
        String options = String.join(" ", jvmOptions) + " " + System.getenv().getOrDefault(variable, "");
        List<String> command = new ArrayList<>(List.of(
                "env", variable + "=" + options, home.resolve("bin/ringmq").toString(), program));
        command.addAll(arguments);
        return command;
    }

    /** Describes the Java of a package; empty for a checkout. */
    public Optional<String> packagedJava() {
        if (!isPackage()) {
            return Optional.empty();
        }
        Properties release = new Properties();
        try (Reader file = Files.newBufferedReader(home.resolve("runtime/release"))) {
            release.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.of("Java " + release.getProperty("JAVA_VERSION", "").replace("\"", "") + " of the package");
    }

    /** Returns the name of the broker's jar, such as {@code ringmq-broker-0.3.0}. */
    public String brokerVersion() {
        Path jar = isPackage() ? only(home.resolve("lib"), "ringmq-broker-\\d.*\\.jar") : jar(home.resolve("broker"));
        return jar.getFileName().toString().replace(".jar", "");
    }

    public String broker() {
        return moduleClassPath("broker");
    }

    /** The options that {@code scripts/broker} and the packages give the JVM before all others. */
    public List<String> brokerFlags() {
        try (Stream<String> lines = Files.lines(home.resolve("scripts/lib/broker.flags"))) {
            return lines.filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(flag -> "-XX:" + flag)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the options that speed up a broker's start, as in {@code scripts/broker}, for the files that the build
     * has produced.
     */
    public List<String> brokerStartOptions() {
        Path target = home.resolve("broker").resolve("target");
        List<String> options = new ArrayList<>(archive(target.resolve("classes.jsa")));
        Path nativeLibraries = target.resolve("native");
        if (Files.exists(nativeLibraries)) {
            options.add("-Djava.library.path=" + nativeLibraries);
        }
        return options;
    }

    /**
     * Returns the option that speeds up the start of a nameserver or a stock client with a class archive, if the build
     * of the system tests has produced one.
     *
     * @param name {@code namesrv} or the module of the client
     */
    public List<String> startOptions(String name) {
        return archive(
                home.resolve("tests/system-tests").resolve("target/archives").resolve(name + ".jsa"));
    }

    /**
     * A JVM that does not find its configured archive would use none at all, not even the default one. With an archive and
     * {@code --enable-native-access} it logs an error, although it loads the classes from the archive.
     */
    private static List<String> archive(Path file) {
        return Files.exists(file) ? List.of("-XX:SharedArchiveFile=" + file, "-Xlog:cds=off") : List.of();
    }

    /** The command {@code ringmq}. */
    public String commandLine() {
        return moduleClassPath(hasToolsDirectory() ? "tools/cli" : "client/cli");
    }

    /** The command {@code ringmq backup}. */
    public String backupCommand() {
        return moduleClassPath(hasToolsDirectory() ? "tools/backup" : "backup/cli");
    }

    /** False for a checkout of release 0.4.0. */
    public boolean hasToolsDirectory() {
        return Files.isDirectory(home.resolve("tools"));
    }

    public String nameserver() {
        return moduleClassPath("namesrv");
    }

    /** The programs of tests/system-tests/stock-programs with the libraries of a stock client, and nothing of ours. */
    public String stockPrograms(String clientModule) {
        Path client = libraries(home.resolve("tests/system-tests").resolve(clientModule));
        return moduleClassPath("tests/system-tests/stock-programs") + ":" + client.resolve("*");
    }

    /** The libraries of a peer's server, and nothing of ours. */
    public String peer(String name) {
        return peerLibraries(name).resolve("*").toString();
    }

    /** The libraries of a peer's server, behind the programs of tests/system-tests/stock-programs. */
    public String peerWithPrograms(String name) {
        return jar(home.resolve("tests/system-tests/stock-programs")) + ":" + peer(name);
    }

    /** Name and version of a peer's library, such as {@code kafka_2.13-4.3.1}. */
    public String peerArtifact(String peer, String artifact) {
        return only(peerLibraries(peer), artifact + "-\\d.*\\.jar")
                .getFileName()
                .toString()
                .replace(".jar", "");
    }

    private Path peerLibraries(String name) {
        Path module = home.resolve("tests/bench/peers").resolve(name);
        Path lib = module.resolve("target").resolve("lib");
        if (!Files.isDirectory(lib)) {
            throw new IllegalStateException(lib + " is not there: run `mvn package -P peers -pl "
                    + home.relativize(module) + "`, or start this through scripts/bench, which does so");
        }
        return lib;
    }

    /** The JMH benchmarks of tests/bench/jmh. */
    public String microBenchmarks() {
        return moduleClassPath("tests/bench/jmh");
    }

    /** The load generator of tests/bench/load with the libraries of one client, which another module resolves. */
    public String load(String clientModule) {
        return moduleClassPath("tests/bench/load") + ":"
                + libraries(home.resolve(clientModule)).resolve("*");
    }

    private String moduleClassPath(String module) {
        Path moduleDir = home.resolve(module);
        return jar(moduleDir) + ":" + libraries(moduleDir).resolve("*");
    }

    private static Path libraries(Path moduleDir) {
        Path lib = moduleDir.resolve("target").resolve("lib");
        if (!Files.isDirectory(lib)) {
            throw notBuilt(lib);
        }
        return lib;
    }

    private static Path jar(Path moduleDir) {
        Path target = moduleDir.resolve("target");
        if (!Files.isDirectory(target)) {
            throw notBuilt(target);
        }
        return only(target, "ringmq-.*\\d\\.jar");
    }

    private static Path only(Path dir, String namePattern) {
        try (Stream<Path> files = Files.list(dir)) {
            List<Path> found = files.filter(f -> f.getFileName().toString().matches(namePattern))
                    .toList();
            if (found.size() != 1) {
                throw notBuilt(dir.resolve(namePattern));
            }
            return found.get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static IllegalStateException notBuilt(Path missing) {
        return new IllegalStateException(missing + " is not there: run `mvn package -DskipTests` first");
    }
}
