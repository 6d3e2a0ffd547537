package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringmq.cluster.process.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The software bill of materials of a tarball. Maven takes a quarter of a minute for each. */
@LongRun
class SbomIT {
    private static final Path HOME = Distribution.fromSystemProperty().home();
    private static final String SPDX_OPERAND = "([\\w.-]+|\\([\\w.-]+( OR [\\w.-]+)+\\))";
    private static final String SPDX_EXPRESSION = SPDX_OPERAND + "( (AND|OR|WITH) " + SPDX_OPERAND + ")*";

    @TempDir
    private Path root;

    @BeforeEach
    void unpack() {
        shell("\"$1/scripts/package\" --no-build --dir dist; tar -xf dist/*.tar.gz --strip-components 1");
    }

    @Test
    void listsEveryShippedLibraryWithItsHashAndLicense() throws IOException {
        shell("\"$1/packaging/sbom/write\" . >bom.json");
        JsonNode bom = new ObjectMapper().readTree(root.resolve("bom.json").toFile());

        Set<String> hashed = new TreeSet<>();
        for (JsonNode file : bom.get("components").findParents("hashes")) {
            hashed.add(checksumLine(file));
            file.path("components").forEach(nested -> hashed.add(checksumLine(nested)));
        }
        assertEquals(
                new TreeSet<>(shell("sha256sum lib/*.jar lib/native/*").lines().toList()), hashed);

        Map<String, String> licenses = new HashMap<>();
        for (JsonNode component : bom.get("components")) {
            String license = component.at("/licenses/0/license/id").asText()
                    + component.at("/licenses/0/expression").asText();
            assertTrue(license.matches(SPDX_EXPRESSION), component::toString);
            licenses.put(component.get("purl").asText().replaceAll("@.*", ""), license);
        }
        assertEquals("Apache-2.0", licenses.get("pkg:maven/com.alipay.sofa/jraft-core"), "its POM names none");
        assertEquals("EPL-2.0 OR LGPL-2.1-only", licenses.get("pkg:maven/ch.qos.logback/logback-core"));
        assertEquals(
                "(Apache-2.0 OR GPL-2.0-only) AND BSD-3-Clause AND BSD-2-Clause AND Zlib AND bzip2-1.0.6",
                licenses.get("pkg:maven/org.rocksdb/rocksdbjni"),
                "its native library contains compression libraries");
        assertEquals("GPL-2.0-only WITH Classpath-exception-2.0", licenses.get("pkg:generic/openjdk"));
        assertEquals("MIT", licenses.get("pkg:npm/preact"));
        assertEquals(
                new TreeSet<>(bom.findValuesAsText("bom-ref")),
                new TreeSet<>(bom.get("dependencies").findValuesAsText("ref")));
    }

    private static String checksumLine(JsonNode file) {
        return file.at("/hashes/1/content").asText() + "  "
                + file.at("/evidence/occurrences/0/location").asText();
    }

    @Test
    void refusesAPackageThatDisagreesWithThePomsOrTheNotices() {
        shell("sed -i '/^| `slf4j`/s/MIT/Apache-2.0/; /^| `uplot`/d' THIRD-PARTY.md; mv lib/gson-*.jar lib/gson-1.jar");
        String errors = assertThrows(IllegalStateException.class, () -> shell("\"$1/packaging/sbom/write\" ."))
                .toString();
        for (String error : List.of(
                "slf4j-api declares the licenses [MIT]",
                "THIRD-PARTY.md lacks uplot",
                "the package lacks lib/gson-",
                "lib/gson-1.jar is not a dependency")) {
            assertTrue(errors.contains(error), errors);
        }
    }

    /** Runs a script in the package's directory, with the checkout as its argument. */
    private String shell(String script) {
        return Machine.run("sh", "-euc", "cd \"$2\"; " + script, "sh", HOME.toString(), root.toString());
    }
}
