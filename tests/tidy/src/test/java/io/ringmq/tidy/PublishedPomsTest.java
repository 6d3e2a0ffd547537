package io.ringmq.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ringmq.remoting.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the published POMs refer to nothing that exists only in this checkout. */
class PublishedPomsTest {
    private static final Pattern OURS = Pattern.compile("<artifactId>ringmq-([a-z-]+)</artifactId>");
    /** No application resolves these. */
    private static final Pattern OPTIONAL =
            Pattern.compile("(?s)<dependency>(?:(?!</dependency>).)*<optional>true</optional>");

    private static List<String> modules(String name) throws IOException {
        String pom = Files.readString(Path.of("../..", name, "target", ".flattened-pom.xml"));
        assertFalse(pom.contains("<parent>") || pom.contains("<repositories>") || pom.contains("${"), pom);
        List<String> modules = new ArrayList<>();
        Matcher ours = OURS.matcher(OPTIONAL.matcher(pom).replaceAll(""));
        while (ours.find()) {
            modules.add(ours.group(1));
        }
        return modules;
    }

    @Test
    void haveTheVersionThatNodesReport() throws IOException {
        Matcher version =
                Pattern.compile("<version>(.*)</version>").matcher(Files.readString(Path.of("../..", "pom.xml")));
        assertEquals(Release.VERSION, version.find() ? version.group(1) : "none");
    }

    @Test
    void areSelfContained() throws IOException {
        assertEquals(List.of("client"), modules("client/shaded"));
        assertEquals(List.of("opentelemetry"), modules("client/opentelemetry"));
        assertEquals(List.of("remoting"), modules("remoting"));
    }
}
