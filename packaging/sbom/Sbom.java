import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns Maven's bill of materials into that of a package. It takes the hashes from the package's files and the licenses
 * from its THIRD-PARTY.md, and adds what Maven does not know: RocksDB's native library, the libraries of the console's
 * pages, and Java. It exits with 1 if the files, the POMs and the notices disagree.
 */
public final class Sbom {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String NOTICES = "THIRD-PARTY.md";

    private final Path root;
    private final ObjectNode bom;
    /** The SPDX expression of each name in the tables of the notices. */
    private final Map<String, String> licenses = new HashMap<>();

    private final List<String> errors = new ArrayList<>();

    private Sbom(Path root, Path fromMaven) throws IOException {
        this.root = root;
        bom = (ObjectNode) JSON.readTree(fromMaven.toFile());
        for (String line : Files.readAllLines(root.resolve(NOTICES))) {
            if (line.startsWith("| `")) {
                String[] cells = line.split("\\|");
                String expression =
                        cells[3].replaceAll("\\[(.*?)]\\(.*?\\)", "$1").strip();
                find("`(.*?)`", cells[1]).forEach(name -> licenses.put(name, expression));
            }
        }
    }

    /** Takes the package's directory, Maven's bill, the properties of the package's Java, and npm's lock file. */
    public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        Sbom sbom = new Sbom(Path.of(args[0]), Path.of(args[1]));
        sbom.describeJars();
        sbom.addRuntime(Files.readString(Path.of(args[2])));
        sbom.addLibrariesOfPages(JSON.readTree(Path.of(args[3]).toFile()));
        if (!sbom.errors.isEmpty()) {
            sbom.errors.forEach(error -> System.err.println("error: " + error));
            System.exit(1);
        }
        // Equal packages get equal bills.
        sbom.bom.put("serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(JSON.writeValueAsBytes(sbom.bom)));
        System.out.writeBytes(JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(sbom.bom));
        System.out.println();
    }

    private void describeJars() throws IOException, NoSuchAlgorithmException {
        Set<String> unlisted = filesIn("lib", ".jar");
        for (JsonNode listed : bom.get("components")) {
            ObjectNode component = (ObjectNode) listed;
            String name = component.get("name").asText();
            if (!unlisted.remove(jarOf(component))) {
                errors.add("the package lacks " + jarOf(component) + "; run mvn clean, and build it again");
                continue;
            }
            describeFile(component, jarOf(component));
            if (!name.startsWith("ringmq-")) {
                setLicense(component, component.path("licenses").findValuesAsText("id"));
            }
            if (name.equals("rocksdbjni")) {
                component.putObject("pedigree").put("notes", "The jar is repacked without its native libraries.");
                for (String file : filesIn("lib/native", ".so")) {
                    ObjectNode library = component.withArray("components").addObject();
                    describeFile(library.put("type", "file").put("name", file), file);
                }
            }
        }
        unlisted.forEach(file -> errors.add(file + " is not a dependency; run mvn clean, and build the package again"));
    }

    private static String jarOf(JsonNode component) {
        return "lib/" + component.get("name").asText() + "-"
                + component.get("version").asText() + ".jar";
    }

    private Set<String> filesIn(String directory, String suffix) throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.list(root.resolve(directory))) {
            files.map(file -> root.relativize(file).toString())
                    .filter(name -> name.endsWith(suffix))
                    .forEach(names::add);
        }
        return names;
    }

    private void describeFile(ObjectNode component, String file) throws IOException, NoSuchAlgorithmException {
        byte[] content = Files.readAllBytes(root.resolve(file));
        ArrayNode hashes = component.putArray("hashes");
        // Maven repositories are searched by SHA-1.
        for (String algorithm : List.of("SHA-1", "SHA-256")) {
            byte[] hash = MessageDigest.getInstance(algorithm).digest(content);
            hashes.addObject()
                    .put("alg", algorithm)
                    .put("content", HexFormat.of().formatHex(hash));
        }
        setLocation(component, file);
    }

    private static void setLocation(ObjectNode component, String path) {
        component.putObject("evidence").putArray("occurrences").addObject().put("location", path);
    }

    /**
     * Sets the license that the notices give for the component's name, or for the first word of that name. The notices
     * must include the declared licenses, and may add those of bundled code.
     */
    private void setLicense(ObjectNode component, List<String> declared) {
        String name = component.get("name").asText();
        String expression = licenses.getOrDefault(name, licenses.get(name.split("-")[0]));
        if (expression == null) {
            errors.add("packaging/" + NOTICES + " lacks " + name + "; add it with its license");
            return;
        }
        if (!List.of(expression.split("[ ()]+")).containsAll(declared)) {
            errors.add(
                    name + " declares the licenses " + declared + ", but packaging/" + NOTICES + " says " + expression);
        }
        ObjectNode license = component.putArray("licenses").addObject();
        if (expression.contains(" ")) {
            license.put("expression", expression);
        } else {
            license.putObject("license").put("id", expression);
        }
    }

    private void addRuntime(String properties) {
        String release = find(" java\\.version = (.*)", properties).get(0);
        String build = find(" java\\.runtime\\.version = (.*)", properties).get(0);
        ObjectNode runtime = add(bom.at("/metadata/component"), "platform", "generic", "openjdk", build);
        runtime.put("publisher", find(" java\\.vendor = (.*)", properties).get(0));
        runtime.put("cpe", "cpe:2.3:a:oracle:openjdk:" + release + ":*:*:*:*:*:*:*");
        setLocation(runtime, "runtime");
        setLicense(runtime, List.of());
    }

    /** The bundle's file of licenses names its libraries. A console that was built without Node.js has no bundle. */
    private void addLibrariesOfPages(JsonNode lock) throws IOException {
        JsonNode console = elementWith(bom.get("components"), "name", "ringmq-console");
        try (FileSystem jar = FileSystems.newFileSystem(root.resolve(jarOf(console)))) {
            Path notices = jar.getPath("io/ringmq/console/web/licenses.txt");
            for (String name : find("==> (.*)/LICENSE <==", Files.exists(notices) ? Files.readString(notices) : "")) {
                JsonNode locked = lock.get("packages").get("node_modules/" + name);
                ObjectNode library = add(
                        console, "library", "npm", name, locked.get("version").asText());
                setLocation(library, jarOf(console));
                setLicense(library, List.of(locked.get("license").asText()));
            }
        }
    }

    /** Adds a component on which {@code user} depends. */
    private ObjectNode add(JsonNode user, String type, String ecosystem, String name, String version) {
        String purl = "pkg:" + ecosystem + "/" + name + "@" + URLEncoder.encode(version, StandardCharsets.UTF_8);
        ArrayNode dependencies = bom.withArray("dependencies");
        elementWith(dependencies, "ref", user.get("bom-ref").asText())
                .withArray("dependsOn")
                .add(purl);
        dependencies.addObject().put("ref", purl).putArray("dependsOn");
        ObjectNode component = bom.withArray("components").addObject();
        return component
                .put("type", type)
                .put("bom-ref", purl)
                .put("name", name)
                .put("version", version)
                .put("purl", purl);
    }

    private static ObjectNode elementWith(JsonNode array, String field, String value) {
        for (JsonNode element : array) {
            if (element.path(field).asText().equals(value)) {
                return (ObjectNode) element;
            }
        }
        throw new IllegalStateException("Maven's bill of materials lacks " + value);
    }

    /** Returns the first group of every match. */
    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
