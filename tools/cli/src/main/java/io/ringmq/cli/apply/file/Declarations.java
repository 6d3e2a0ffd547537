package io.ringmq.cli.apply.file;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Environment;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.remoting.settings.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What some files declare. Reading them checks everything that does not depend on a cluster. */
public final class Declarations {
    private static final int MAX_ERRORS = 20;

    /** The most definitions in all files together. A plan for them must fit into the heap. */
    private static final int MAX_OBJECTS = 100_000;

    private static final String STANDARD_INPUT = "standard input";

    /** The keys of {@code mqadmin exportMetadata}, and of a broker's topics.json and subscriptionGroup.json. */
    private static final Pattern ROCKETMQ_TABLE = Pattern.compile("\"(topicConfigTable|subscriptionGroupTable)\"\\s*:");

    private final Environment environment;
    private final Map<Key, List<Declared>> byKey = new TreeMap<>();
    private final List<Scope> scopes = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final Map<String, String> warnings = new TreeMap<>();

    /**
     * A section of a document.
     *
     * @param rings the rings that the document names; empty for all
     */
    public record Scope(Section section, Set<String> rings, String place) {
        public boolean covers(String ring) {
            return rings.isEmpty() || rings.contains(ring);
        }
    }

    /** A definition, with its file and line. */
    public record Declared(Definition definition, Scope scope, String place) {}

    private Declarations(Environment environment) {
        this.environment = environment;
    }

    /**
     * Reads files, of which {@code -} is standard input. The caller checks the {@link #errors}.
     *
     * @param skipped the sections to check, but to leave out
     */
    public static Declarations read(List<Path> files, Set<Section> skipped, Environment environment)
            throws IOException {
        Declarations all = new Declarations(environment);
        AtomicInteger values = new AtomicInteger();
        for (Path given : files.stream().distinct().toList()) {
            boolean isInput = environment
                    .directory()
                    .resolve(given)
                    .equals(environment.directory().resolve("-"));
            Path file = isInput ? Path.of(STANDARD_INPUT) : given;
            String text = isInput
                    ? TextFile.read(environment.streams().in(), STANDARD_INPUT, YamlReader.MAX_MIB)
                    : TextFile.read(environment.directory().resolve(file), "file", YamlReader.MAX_MIB);
            if (text.stripLeading().startsWith("{")
                    && ROCKETMQ_TABLE.matcher(text).find()) {
                throw new CliException(
                        file
                                + ":1: this is metadata of Apache RocketMQ, which apply does not read; write a file for it with 'ringmq export -n OLD_NAMESERVER > cluster.yaml'");
            }
            List<YamlValue> documents = YamlReader.read(file, text, values);
            if (documents.isEmpty()) {
                throw new CliException(file + ":1: the file is empty; 'ringmq export' writes one from a cluster");
            }
            documents.forEach(document -> all.attempt(
                    () -> all.addDocument(document.withoutExtensions().as("document"))));
        }
        all.scopes.stream()
                .filter(scope -> skipped.contains(scope.section))
                .forEach(scope -> all.warnings.putIfAbsent("the " + scope.section.key() + " are skipped", scope.place));
        all.scopes.removeIf(scope -> skipped.contains(scope.section));
        all.byKey.values().forEach(list -> list.removeIf(declared -> skipped.contains(declared.scope.section)));
        return all;
    }

    /** Returns the definitions, sorted by key. */
    public Stream<Declared> all() {
        return byKey.values().stream().flatMap(List::stream);
    }

    public List<Scope> scopes() {
        return scopes;
    }

    /** Returns the first errors, each with its file and line. */
    public List<String> errors() {
        return errors;
    }

    /** Returns the skipped sections and the attributes without effect, each with its first place. */
    public Stream<String> warnings() {
        return warnings.entrySet().stream().limit(MAX_ERRORS).map(first -> first.getValue() + ": " + first.getKey());
    }

    private void attempt(Runnable parser) {
        try {
            if (errors.size() < MAX_ERRORS && byKey.size() <= MAX_OBJECTS) {
                parser.run();
            }
        } catch (CliException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    private void addDocument(YamlValue document) {
        Set<String> rings = new TreeSet<>();
        document.get("rings").ifPresent(list -> {
            list.items().forEach(ring -> rings.add(ring.text()));
            if (rings.isEmpty()) {
                throw list.error("'rings' is empty; name rings, or remove it for all rings");
            }
        });
        for (Section section : Section.values()) {
            document.get(section.key()).ifPresent(objects -> {
                Scope scope = new Scope(
                        section, rings, document.get("rings").orElse(objects).place());
                scopes.add(scope);
                objects.entries().forEach((name, value) -> attempt(() -> addObject(scope, name, value)));
            });
        }
    }

    private void addObject(Scope scope, String name, YamlValue value) {
        Definition definition = switch (scope.section) {
            case SETTINGS ->
                value.parse(text -> SettingDefinition.of(name, text))
                        .orElseThrow(() -> value.error(YamlValue.quote(name) + " is not a live setting; these are "
                                + String.join(", ", FileSchema.keys("settings"))));
            case TOPICS -> TopicDefinition.parse(name, value.as("topic"), false);
            case TABLES -> TopicDefinition.parse(name, value.as("table"), true);
            case GROUPS -> GroupDefinition.parse(name, value.as("group"));
            case USERS -> UserDefinition.parse(name, value.as("user"), environment);
        };
        if (scope.section == Section.TABLES && scope.rings.size() > 1) {
            throw value.error("a table is in one ring; move it to a document with one name in 'rings'");
        }
        add(definition, scope, value);
        if (scope.section != Section.SETTINGS) {
            value.get("quota")
                    .ifPresent(quota -> add(QuotaDefinition.parse(definition.key(), quota.as("quota")), scope, quota));
            value.get("rules")
                    .ifPresent(rules -> rules.items()
                            .forEach(rule -> RuleDefinition.parse(name, rule.as("rule"))
                                    .forEach(each -> add(each, scope, rule))));
        }
    }

    private void add(Definition definition, Scope scope, YamlValue value) {
        List<Declared> same = byKey.computeIfAbsent(definition.key(), key -> new ArrayList<>(1));
        if (byKey.size() > MAX_OBJECTS) {
            throw value.error("the files have more than " + TerminalText.count(MAX_OBJECTS, "object")
                    + "; apply fewer at a time");
        }
        for (Declared other : same) {
            boolean hasTable = scope.section == Section.TABLES || other.scope.section == Section.TABLES;
            if (hasTable || scope.rings.isEmpty() || scope.rings.stream().anyMatch(other.scope::covers)) {
                throw value.error("the " + definition.key() + " is at " + other.place + " too; keep one");
            }
        }
        same.add(new Declared(definition, scope, value.place()));
    }
}
