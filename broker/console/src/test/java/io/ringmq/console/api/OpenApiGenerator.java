package io.ringmq.console.api;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.CustomDefinition.AttributeInclusion;
import com.github.victools.jsonschema.generator.CustomDefinition.DefinitionType;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Generates the OpenAPI 3.1 description from the operations of the API and the records that they return. */
final class OpenApiGenerator {
    private static final String JSON = "application/json";
    private static final String INT64 = "^-?[0-9]+$";
    private static final String HEAD = """
            {
              "openapi": "3.1.0",
              "info": {
                "title": "RingMQ HTTP API",
                "version": "1",
                "description": "Fields and codes are added but never changed or removed. docs/reference/http-api.md has their meaning.",
                "license": {"name": "Apache-2.0", "identifier": "Apache-2.0"}
              },
              "servers": [{"url": "."}],
              "security": [{"basic": []}],
              "paths": {},
              "components": {
                "securitySchemes": {
                  "basic": {
                    "type": "http",
                    "scheme": "basic",
                    "description": "A user and its secret or, without access control, any name and the admin key."
                  }
                }
              }
            }""";

    private final SchemaBuilder schemas = schemas();

    private record Failure(Text error) {}

    private OpenApiGenerator() {}

    static ObjectNode generate(List<ApiOperation> operations) {
        return new OpenApiGenerator().document(operations);
    }

    private ObjectNode document(List<ApiOperation> operations) {
        ObjectNode document = json(HEAD);
        for (ApiOperation operation : operations) {
            document.withObjectProperty("paths")
                    .withObjectProperty("/" + operation.path())
                    .set(operation.method().toLowerCase(Locale.ROOT), describe(operation));
        }
        ObjectNode components = document.withObjectProperty("components");
        ObjectNode failure = components.putObject("responses").putObject("Failure");
        failure.put(
                "description",
                "A failure. Statuses 413 and 504 may come without this body. With the code incomplete, it also has the fields of the response 200.");
        content(failure, JSON).set("schema", schemas.createSchemaReference(Failure.class));
        components.set("schemas", schemas.collectDefinitions("components/schemas"));
        return document;
    }

    private ObjectNode describe(ApiOperation operation) {
        ObjectNode described = object().put("operationId", id(operation)).put("summary", operation.summary());
        if (operation.path().startsWith(ApiRoutes.SESSION)) {
            described.putArray("security").add(object()).addObject().putArray("basic");
        }
        if (operation.method().equals("POST")) {
            content(described.putObject("requestBody").put("required", true), JSON)
                    .set("schema", body(operation.parameters()));
        } else {
            for (Parameter parameter : operation.parameters()) {
                described
                        .withArrayProperty("parameters")
                        .addObject()
                        .put("name", parameter.name())
                        .put("in", "query")
                        .put("required", parameter.required())
                        .set("schema", schema(parameter));
            }
        }
        ObjectNode responses = described.putObject("responses");
        responses.set("200", success(operation.response()));
        responses.putObject("default").put("$ref", "#/components/responses/Failure");
        return described;
    }

    /** Returns a name such as getTopicConfig or createTopic. */
    private static String id(ApiOperation operation) {
        boolean isAction = operation.method().equals("POST") && operation.path().startsWith("actions/");
        String verb = isAction ? "" : operation.method().toLowerCase(Locale.ROOT) + "-";
        return Pattern.compile("[-/](.)")
                .matcher(verb + operation.path().replace("actions/", ""))
                .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
    }

    private static ObjectNode body(List<Parameter> parameters) {
        ObjectNode body = object().put("type", "object").put("additionalProperties", false);
        for (Parameter parameter : parameters) {
            body.withObjectProperty("properties").set(parameter.name(), schema(parameter));
            if (parameter.required()) {
                body.withArrayProperty("required").add(parameter.name());
            }
        }
        return body;
    }

    private static ObjectNode schema(Parameter parameter) {
        ObjectNode schema = switch (parameter.type()) {
            case STRING -> type("string");
            case INTEGER -> type("integer");
            case BOOLEAN -> type("boolean");
            case INT64 -> numberOrText("A whole number. Responses have it as a string.");
            case TIME -> numberOrText("Milliseconds since 1970, or a text such as \"15m ago\".");
            case DURATION -> numberOrText("A number in the unit of the name, or a text such as \"2 hours\".");
            case RATE -> numberOrText("An amount per second, a text such as \"10 MB/s\", or \"unlimited\".");
            case STRINGS -> array(type("string"));
            case MAP -> type("object").set("additionalProperties", type("string"));
            case CONTENT -> object().put("description", "A string, or a JSON object or array.");
            case MESSAGES -> array(body(Parameter.parseAll("ring position:int64 ifOpen?:boolean")));
        };
        parameter.choices().forEach(word -> schema.withArrayProperty("enum").add(word));
        return schema;
    }

    private static ObjectNode numberOrText(String description) {
        ObjectNode schema = object().put("description", description);
        schema.putArray("type").add("string").add("integer");
        return schema;
    }

    private static ObjectNode array(ObjectNode item) {
        return type("array").put("maxItems", Queries.MAX_ITEMS).set("items", item);
    }

    private ObjectNode success(ResponseType<?> response) {
        ObjectNode success = object().put("description", "Success");
        Class<?> type = response.type();
        if (type != null) {
            ObjectNode data =
                    schemas.createSchemaReference(type, response.arguments().toArray(Type[]::new));
            if (response.nullable()) {
                ObjectNode either = object();
                either.putArray("anyOf").add(type("null")).add(data);
                data = either;
            }
            content(success, JSON).set("schema", response.download() ? data : envelope(data));
        }
        if (response.file() != null) {
            content(success, response.file());
        }
        return success;
    }

    private ObjectNode envelope(ObjectNode data) {
        ObjectNode envelope = type("object");
        ObjectNode properties = envelope.putObject("properties");
        properties.set("data", data);
        properties.set("at", type("integer").put("format", "int64"));
        properties.set("missing", type("array").set("items", schemas.createSchemaReference(Text.class)));
        properties.set("version", type("string"));
        envelope.putArray("required").add("data").add("at").add("missing");
        return envelope;
    }

    /** Returns a generator of schemas that match what {@link RecordJson} writes. */
    private static SchemaBuilder schemas() {
        SchemaGeneratorConfigBuilder config = new SchemaGeneratorConfigBuilder(
                        SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
                .with(
                        Option.DEFINITIONS_FOR_ALL_OBJECTS,
                        Option.INLINE_NULLABLE_SCHEMAS,
                        Option.MAP_VALUES_AS_ADDITIONAL_PROPERTIES,
                        Option.EXTRA_OPEN_API_FORMAT_VALUES,
                        Option.FIELDS_DERIVED_FROM_ARGUMENTFREE_METHODS,
                        Option.NONSTATIC_NONVOID_NONGETTER_METHODS)
                .without(Option.SCHEMA_VERSION_INDICATOR);
        config.forFields()
                .withIgnoreCheck(field -> field.getAnnotationConsideringFieldAndGetter(JsonIgnore.class) != null)
                .withRequiredCheck(field -> field.getAnnotationConsideringFieldAndGetter(JsonInclude.class) == null)
                .withNullableCheck(field -> !field.isFakeContainerItemScope()
                        && isNullable(field.getRawMember().getAnnotatedType()))
                .withTargetTypeOverridesResolver(
                        field -> isInt64(field) ? List.of(field.getContext().resolve(String.class)) : null)
                .withStringPatternResolver(field -> isInt64(field) ? INT64 : null);
        config.forMethods()
                .withIgnoreCheck(method -> method.getAnnotation(JsonProperty.class) == null)
                .withRequiredCheck(method -> true)
                .withPropertyNameOverrideResolver(method -> method.getDeclaredName())
                .withNullableCheck(method -> isNullable(method.getRawMember().getAnnotatedReturnType()));
        config.forTypesInGeneral()
                .withCustomDefinitionProvider(
                        (type, context) -> type.getErasedType().isEnum() ? words(type) : null)
                .withDefinitionNamingStrategy((key, context) -> name(key.getType()));
        return new SchemaGenerator(config.build()).buildMultipleSchemaDefinitions();
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    private static boolean isInt64(FieldScope field) {
        return field.getAnnotationConsideringFieldAndGetter(RecordJson.Int64.class) != null;
    }

    private static CustomDefinition words(ResolvedType type) {
        ByteBuffer words =
                ByteBuffer.wrap(RecordJson.encode(type.getErasedType().getEnumConstants()));
        return new CustomDefinition(
                type("string").set("enum", RecordJson.decode(words, ArrayNode.class)),
                DefinitionType.INLINE,
                AttributeInclusion.YES);
    }

    /** Returns the name of a type with that of its outer class, since several have a Config or a Change. */
    private static String name(ResolvedType type) {
        Class<?> outer = type.getErasedType().getEnclosingClass();
        String own = type.getErasedType().getSimpleName();
        String prefix = outer == null || outer == OpenApiGenerator.class
                ? ""
                : outer.getSimpleName()
                        .replaceFirst("(Endpoints?|Actions|Runner|^QueryResults|^ListRow|^RequestAuthenticator)$", "");
        return type.getTypeParameters().stream().map(OpenApiGenerator::name).collect(Collectors.joining())
                + (own.startsWith(prefix) ? "" : prefix)
                + own;
    }

    private static ObjectNode content(ObjectNode owner, String mediaType) {
        return owner.withObjectProperty("content").putObject(mediaType);
    }

    private static ObjectNode type(String name) {
        return object().put("type", name);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static ObjectNode json(String text) {
        return (ObjectNode) RecordJson.decode(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), JsonNode.class);
    }
}
