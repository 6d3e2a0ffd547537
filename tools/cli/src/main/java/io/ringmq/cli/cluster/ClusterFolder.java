package io.ringmq.cli.cluster;

import io.ringmq.cli.session.CliException;
import io.ringmq.remoting.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folder that {@code ringmq cluster init} writes. The operator's files are at its top, and each node has a folder
 * in it. Folders and secrets are private from their creation, and a folder or file appears either whole or not at all.
 */
record ClusterFolder(Path dir) {
    static final String ADMIN_KEY = "admin.key";
    static final String SUPER_USER = "super-user.yml";
    static final String METRICS_TOKEN = "metrics.token";
    static final String AUTHORITY_CERTIFICATE = "authority.pem";
    static final String AUTHORITY_KEY = "authority.key";
    static final String NODE_CERTIFICATE = "node.pem";
    static final String NODE_KEY = "node.key";

    /** The files that every node has in common with the operator, if the cluster is secured. */
    static final List<String> SHARED_FILES = List.of(ADMIN_KEY, SUPER_USER, AUTHORITY_CERTIFICATE);

    /** The setting {@code rings}, with the lines that continue it. */
    private static final Pattern RINGS_LINE = Pattern.compile("(?m)^[ \\t]*rings[ \\t=:](.*\\\\\\R)*.*\\R?");

    /** Returns the settings of the nodes by their folders, in alphabetical order. There is at least one. */
    Map<Path, NodeSettingsFile> nodes() throws IOException {
        List<Path> folders;
        try (Stream<Path> files = Files.list(dir)) {
            folders = files.filter(folder -> !folder.getFileName().toString().startsWith(".")
                            && Files.exists(folder.resolve(NodeSettingsFile.FILE)))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new IOException(notACluster(Files.isRegularFile(dir) ? "is a file" : TextFile.reason(e)), e);
        }
        if (folders.isEmpty()) {
            throw new CliException(notACluster("has no node's folder"));
        }
        Map<Path, NodeSettingsFile> nodes = new LinkedHashMap<>();
        for (Path folder : folders) {
            nodes.put(folder, NodeSettingsFile.read(folder.resolve(NodeSettingsFile.FILE)));
        }
        return nodes;
    }

    /**
     * Sets {@code rings} in the settings file of each node that has a folder here.
     *
     * @param values the new values by node id
     * @return the files that were changed
     */
    List<Path> setRings(Map<String, String> values) throws IOException {
        List<Path> changed = new ArrayList<>();
        Map<Path, NodeSettingsFile> nodes = nodes();
        haproxy()
                .check(nodes.values().stream()
                        .map(node -> Optional.ofNullable(values.get(node.self().id()))
                                .map(value -> node.with(Map.of("rings", value)))
                                .orElse(node))
                        .toList());
        for (Map.Entry<Path, NodeSettingsFile> node : nodes.entrySet()) {
            String value = values.get(node.getValue().self().id());
            if (value != null && !value.equals(node.getValue().shared().get("rings"))) {
                Path file = node.getKey().resolve(NodeSettingsFile.FILE);
                String others = RINGS_LINE.matcher(TextFile.read(file, "file")).replaceAll("");
                replace(file, others.stripTrailing() + "\nrings=" + value + "\n");
                changed.add(file);
            }
        }
        return changed;
    }

    private String notACluster(String reason) {
        return dir + " " + reason + "; --dir must name the folder that 'ringmq cluster init' wrote";
    }

    HaproxyFolder haproxy() {
        return new HaproxyFolder(this);
    }

    Authority authority() {
        return Authority.read(dir.resolve(AUTHORITY_CERTIFICATE), dir.resolve(AUTHORITY_KEY));
    }

    /** Throws unless a folder can be created without replacing anything. */
    static void requireNew(Path folder) {
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS) && !isEmpty(folder)) {
            throw new CliException(folder + " exists already, and may hold a cluster's keys; choose another name");
        }
        if (!Files.isDirectory(parent(folder))) {
            throw new CliException(
                    "there is no folder " + parent(folder) + " to create " + folder.getFileName() + " in");
        }
    }

    /** The current directory does not count, because replacing it would strand the operator's shell. */
    private static boolean isEmpty(Path folder) {
        String[] names = folder.toFile().list();
        return names != null
                && names.length == 0
                && !Files.isSymbolicLink(folder)
                && !folder.toAbsolutePath().normalize().equals(Path.of("").toAbsolutePath());
    }

    /** Creates a folder with files, which are given by their relative paths. */
    static void create(Path folder, Map<String, String> files) throws IOException {
        requireNew(folder);
        try {
            Path staged = Files.createTempDirectory(parent(folder), ".ringmq");
            try {
                for (Map.Entry<String, String> each : files.entrySet()) {
                    Path file = staged.resolve(each.getKey());
                    Files.createDirectories(
                            parent(file),
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                    replace(file, each.getValue());
                }
                Files.move(staged, folder, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                if (Files.exists(staged)) {
                    delete(staged);
                }
            }
        } catch (IOException e) {
            throw new IOException("cannot write " + folder + ": " + parent(folder) + " " + TextFile.reason(e), e);
        }
    }

    /** Creates or replaces a file. Only certificates and settings are readable by others. */
    static void replace(Path file, String text) throws IOException {
        Path staged = Files.createTempFile(parent(file), ".ringmq", "");
        try {
            Files.writeString(staged, text);
            if (file.toString().endsWith(".pem") || file.endsWith(NodeSettingsFile.FILE)) {
                Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString("rw-r--r--"));
            }
            Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(staged);
        }
    }

    /** Deletes a folder that this process has created. */
    static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static Path parent(Path file) {
        return file.toAbsolutePath().resolveSibling("");
    }
}
