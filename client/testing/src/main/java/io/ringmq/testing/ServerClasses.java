package io.ringmq.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Provides the JARs of the servers. They are embedded in this module's JAR and unpacked once per JVM, which keeps their
 * libraries off the application's class path. The exception is RocksDB, because it is 90 MB.
 */
final class ServerClasses {
    private static final String EMBEDDED_PATH = "io/ringmq/testing/server";

    private ServerClasses() {}

    /** Returns the unpacked JARs, which exist until this JVM exits. */
    static List<Path> jars() {
        return Unpacked.JARS;
    }

    private static final class Unpacked {
        static final List<Path> JARS = unpack();

        private static List<Path> unpack() {
            try {
                Path directory = Files.createTempDirectory("ringmq-test-lib-");
                Runtime.getRuntime()
                        .addShutdownHook(new Thread(() -> TempDirectories.delete(directory), "test-ring-classes-end"));
                List<Path> jars = new ArrayList<>();
                Path moduleLocation = moduleLocation();
                if (Files.isDirectory(moduleLocation)) {
                    copy(moduleLocation.resolve(EMBEDDED_PATH), directory, jars);
                } else {
                    try (FileSystem content = FileSystems.newFileSystem(moduleLocation)) {
                        copy(content.getPath(EMBEDDED_PATH), directory, jars);
                    }
                }
                jars.add(rocksDb());
                return List.copyOf(jars);
            } catch (IOException e) {
                throw new UncheckedIOException("the servers of a ring for tests cannot be unpacked", e);
            }
        }

        private static void copy(Path from, Path to, List<Path> jars) throws IOException {
            if (Files.notExists(from)) {
                throw new IOException(
                        "there are no servers in " + from + "; this class path has ringmq-testing as it was"
                                + " before it was packaged: run mvn package");
            }
            try (Stream<Path> files = Files.list(from)) {
                for (Path file : files.sorted().toList()) {
                    Path jar = to.resolve(String.valueOf(file.getFileName()));
                    Files.copy(file, jar);
                    jars.add(jar);
                }
            }
        }

        private static Path moduleLocation() throws IOException {
            CodeSource source = ServerClasses.class.getProtectionDomain().getCodeSource();
            if (source == null) {
                throw new IOException("cannot determine where ringmq-testing was loaded from");
            }
            return path(source.getLocation());
        }

        /** Finds the JAR by its name, because RocketMQ's client can bring an older fork of RocksDB with the same classes. */
        private static Path rocksDb() throws IOException {
            URL found = ServerClasses.class
                    .getClassLoader()
                    .resources("org/rocksdb/RocksDB.class")
                    .filter(url -> url.getPath().matches(".*rocksdbjni[^/]*\\.jar!/.*"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the class path lacks the JAR of org.rocksdb:rocksdbjni"));
            return path(((JarURLConnection) found.openConnection()).getJarFileURL());
        }

        private static Path path(URL location) throws IOException {
            try {
                return Path.of(location.toURI());
            } catch (URISyntaxException | IllegalArgumentException e) {
                throw new IOException(location + " is no file", e);
            }
        }
    }
}
