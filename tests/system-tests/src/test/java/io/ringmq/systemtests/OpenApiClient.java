package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A client of the HTTP API that checks every request and response against the cluster's OpenAPI description. It is
 * stricter than the description, which allows further fields. Each request goes to the next node, with HTTP Basic.
 */
final class OpenApiClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LocalCluster cluster;
    private final HttpClient http;
    private final String authorization;
    private final JsonNode description;
    private final SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Set<String> untried = new TreeSet<>();
    private int requests;
    private boolean staysOnNode;

    OpenApiClient(LocalCluster cluster, Credentials user) {
        this.cluster = cluster;
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(Objects.requireNonNull(cluster.spec().security().clientTls())
                        .files()
                        .context())
                .build();
        byte[] pair = (user.accessKey() + ":" + user.secretKey()).getBytes(StandardCharsets.UTF_8);
        authorization = "Basic " + Base64.getEncoder().encodeToString(pair);
        description = parse(send(request("/openapi.json")).body());
        for (JsonNode schema : description.at("/components/schemas")) {
            if (schema.has("properties")) {
                ((ObjectNode) schema).put("additionalProperties", false);
            }
        }
        description
                .path("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(
                                method -> untried.add(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey())));
    }

    /** Returns the operations that have not succeeded yet. */
    Set<String> untried() {
        return untried;
    }

    /** Sends all further requests to one node. */
    void stayOnNode() {
        staysOnNode = true;
    }

    /**
     * Repeats a request until it succeeds, and returns its data.
     *
     * @param request the method and the path
     * @param parameters a JSON object with single quotes, which becomes the query unless the method is POST
     */
    JsonNode call(String request, String parameters) {
        return until(request, parameters, data -> true);
    }

    /** Like {@link #call}, until the data has a value at this JSON pointer. An empty list would leave its items unchecked. */
    JsonNode having(String request, String parameters, String pointer) {
        return until(
                request,
                parameters,
                data -> !data.at(pointer).isMissingNode() && !data.at(pointer).isNull());
    }

    private JsonNode until(String request, String parameters, Predicate<JsonNode> wanted) {
        JsonNode[] last = {JSON.nullNode()};
        boolean appeared = cluster.await().holds(TIMEOUT, () -> {
            last[0] = exchange(request, parameters);
            return !last[0].has("error") && wanted.test(last[0].path("data"));
        });
        assertTrue(appeared, () -> request + " still responds " + last[0]);
        return last[0].path("data");
    }

    /** Makes one request, and returns the whole response, or an empty object for a file that is not JSON. */
    JsonNode exchange(String request, String parameters) {
        String[] words = request.split(" ");
        JsonNode operation = description.path("paths").path(words[1]).path(words[0].toLowerCase(Locale.ROOT));
        assertFalse(operation.isMissingNode(), request + " is not described");
        JsonNode values = parse(parameters.replace('\'', '"'));
        assertEquals(List.of(), problems(requestSchema(operation), values), request + " " + values);
        boolean hasBody = operation.has("requestBody");
        HttpResponse<String> response = send(request(words[1] + (hasBody ? "" : query(values)))
                .header("Authorization", authorization)
                .header("Content-Type", "application/json")
                .method(words[0], HttpRequest.BodyPublishers.ofString(hasBody ? values.toString() : "")));
        String type =
                response.headers().firstValue("Content-Type").orElseThrow().split(";")[0];
        JsonNode declared = response.statusCode() == 200
                ? operation.at("/responses/200")
                : description.at("/components/responses/Failure");
        JsonNode content = declared.path("content").path(type);
        assertFalse(content.isMissingNode(), request + " responds with " + type);
        if (response.statusCode() == 200) {
            untried.remove(request);
        }
        if (!content.has("schema")) {
            return JSON.createObjectNode();
        }
        JsonNode body = parse(response.body());
        assertEquals(List.of(), problems(content.path("schema"), body), () -> request + " responds " + body);
        return body;
    }

    private static JsonNode requestSchema(JsonNode operation) {
        if (operation.has("requestBody")) {
            return operation.at("/requestBody/content/application~1json/schema");
        }
        ObjectNode schema = JSON.createObjectNode().put("additionalProperties", false);
        for (JsonNode parameter : operation.path("parameters")) {
            schema.withObjectProperty("properties").set(parameter.path("name").asText(), parameter.path("schema"));
            if (parameter.path("required").asBoolean()) {
                schema.withArrayProperty("required").add(parameter.path("name"));
            }
        }
        return schema;
    }

    /** Returns how a value differs from one of the description's schemas. */
    List<String> problems(JsonNode schema, JsonNode value) {
        ObjectNode root = schema.deepCopy();
        root.set("components", description.path("components"));
        return registry.getSchema(root).validate(value).stream()
                .map(Error::toString)
                .toList();
    }

    private static String query(JsonNode values) {
        return values.properties().stream()
                .map(value -> value.getKey() + "="
                        + URLEncoder.encode(value.getValue().asText(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&", "?", ""));
    }

    private HttpRequest.Builder request(String target) {
        String address = cluster.spec().httpAddress(staysOnNode ? 0 : requests++ % ClusterSpec.NODES);
        return HttpRequest.newBuilder(URI.create("https://" + address + "/api/v1" + target))
                .timeout(TIMEOUT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
