package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.http.route.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Checks JSON against {@code openapi.json}. It is stricter than JSON Schema: undocumented fields and unknown keywords
 * fail.
 */
public final class OpenApi {
    private static final Set<String> KEYWORDS = Set.of(
            "type",
            "format",
            "description",
            "required",
            "x-always-present",
            "properties",
            "additionalProperties",
            "items",
            "enum",
            "examples",
            "minimum",
            "maxItems",
            "not",
            "contentEncoding");

    final JsonNode document;

    public OpenApi() {
        try (InputStream in = Route.class.getResourceAsStream("/io/tenure/api/http/openapi.json")) {
            document = new ObjectMapper().readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode resolve(JsonNode node) {
        return node.has("$ref")
                ? document.requiredAt(node.get("$ref").asString().substring(1))
                : node;
    }

    public void checkResponse(String method, String target, int status, JsonNode body) {
        String path = target.replaceFirst("\\?.*", "").replaceFirst("^/keys/.*", "/keys/{key}");
        JsonNode responses = document.get("paths")
                .required(path)
                .required(method.toLowerCase(Locale.ROOT))
                .get("responses");
        JsonNode response =
                status < 400 || responses.has("" + status) ? responses.required("" + status) : responses.get("default");
        check(resolve(response).requiredAt("/content/application~1json/schema"), body, method + " " + target);
    }

    public void checkEvent(JsonNode data) {
        check(document.at("/components/schemas/WatchEvent"), data, "an event");
    }

    void check(JsonNode reference, JsonNode value, String where) {
        JsonNode schema = resolve(reference);
        if (schema.has("oneOf")) {
            check(schema.get("oneOf").get(value.isNull() ? 1 : 0), value, where);
            return;
        }
        assertThat(KEYWORDS).as(where).containsAll(schema.propertyNames());
        JsonNode type = schema.required("type");
        Iterable<JsonNode> types = type.isArray() ? type : List.of(type);
        assertThat(types).as("%s is %s", where, value).anyMatch(each -> hasType(value, each.asString()));
        if (schema.has("enum")) {
            assertThat(schema.get("enum")).as(where).contains(value);
        }
        if (schema.has("not")) {
            assertThat(schema.requiredAt("/not/properties").properties())
                    .as("%s is not empty", where)
                    .anyMatch(field -> value.path(field.getKey()).size()
                            > field.getValue().required("maxItems").asInt());
        }
        if (value.isArray()) {
            value.forEach(element -> check(schema.required("items"), element, where + "[]"));
        } else if (value.isObject() && (schema.has("properties") || schema.has("additionalProperties"))) {
            // OpenAPI Generator 7.14 fails on a required enum or object that is null, so such fields are listed under
            // x-always-present.
            Stream.of("required", "x-always-present")
                    .flatMap(list -> schema.path(list).valueStream())
                    .forEach(name -> assertThat(value.has(name.asString()))
                            .as("%s has %s", where, name)
                            .isTrue());
            value.properties()
                    .forEach(field -> check(
                            schema.has("properties")
                                    ? schema.get("properties").required(field.getKey())
                                    : schema.get("additionalProperties"),
                            field.getValue(),
                            where + "." + field.getKey()));
        }
    }

    private static boolean hasType(JsonNode value, String type) {
        return type.equals("integer")
                ? value.isIntegralNumber()
                : type.equalsIgnoreCase(value.getNodeType().name());
    }
}
