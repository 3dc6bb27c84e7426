package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * An object in the JSON body of a request. Each method throws an {@link HttpException} that names the field at fault.
 */
public final class JsonObject {
    /**
     * The most JSON tokens in a body, enough for a transaction of 1,000 conditions and 1,000 steps. It keeps a body of
     * tiny values from growing into a huge tree.
     */
    private static final int TOKENS_MAX = 25_000;

    private static final int DEPTH_MAX = 8;
    /** This fits the largest value in Base64, and is far below Jackson's own limit. */
    private static final int STRING_CHARS_MAX = 20_000_000;

    private static final int SHOWN_CHARS_MAX = 100;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxTokenCount(TOKENS_MAX)
                    .maxStringLength(STRING_CHARS_MAX)
                    .build())
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .build();

    /** Where this object is in the body, such as {@code steps[2]}; empty for the body itself. */
    private final String place;

    private final Map<?, ?> fields;

    private JsonObject(String place, Object value) {
        this.place = place;
        if (!(value instanceof Map<?, ?> map)) {
            throw wrong("must be a JSON object");
        }
        fields = map;
    }

    /** Parses the body. It must be {@code application/json}, which a cross-site form cannot send. */
    static JsonObject bodyOf(Request request) {
        String type =
                request.header("Content-Type").orElse("").split(";", -1)[0].strip();
        if (!type.equalsIgnoreCase("application/json")
                || !request.header("Content-Encoding").orElse("identity").equalsIgnoreCase("identity")) {
            throw HttpException.of(
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    "send the body uncompressed, with the header Content-Type: application/json");
        }
        return parse(request.body());
    }

    public static JsonObject parse(ByteString body) {
        if (!body.isValidUtf8()) {
            throw HttpException.badRequest("the body is not UTF-8; send binary data in keyBase64 or valueBase64");
        }
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body.toStringUtf8())) {
            JsonObject object = new JsonObject("", parser.nextToken() == null ? null : read(parser));
            if (parser.nextToken() != null) {
                throw HttpException.badRequest("the body continues after its JSON object");
            }
            return object;
        } catch (StreamConstraintsException e) {
            throw HttpException.badRequest("the JSON is too large or too deeply nested; a transaction may have up to "
                    + Limits.KEYS_A_REQUEST_MAX + " conditions and as many steps");
        } catch (UnexpectedEndOfInputException e) {
            throw HttpException.badRequest("the body ends before its JSON is complete");
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            // A client cannot enable a feature of the parser.
            String reason = e.getOriginalMessage().replaceFirst("require enabling `.*", "are not allowed");
            throw HttpException.badRequest("the body is not valid JSON"
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()) + ": "
                    + OneLine.of(reason, SHOWN_CHARS_MAX));
        }
    }

    /**
     * Reads a JSON value. A value that no field accepts, such as null or a fraction, is returned as its parser token.
     */
    private static Object read(JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, Object> map = new LinkedHashMap<>();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                map.put(name, read(parser));
            }
            return map;
        }
        if (token == JsonToken.START_ARRAY) {
            List<Object> list = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(read(parser));
            }
            return list;
        }
        return switch (token) {
            case VALUE_STRING -> parser.getString();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? token
                        : Long.valueOf(parser.getLongValue());
            case VALUE_NUMBER_FLOAT -> {
                // Many programs write a computed integer as 1500.0. From 2^53 on, they may have rounded it.
                double number = parser.getDoubleValue();
                yield number == Math.rint(number) && Math.abs(number) < 0x1p53 ? Long.valueOf((long) number) : token;
            }
            default -> token;
        };
    }

    /** Rejects all other fields, so that a misspelled name cannot drop a condition or a TTL. */
    void allow(String... names) {
        List<String> allowed = List.of(names);
        for (Object name : fields.keySet()) {
            if (!allowed.contains(name)) {
                throw wrong("has the unknown field '" + OneLine.of(name.toString(), SHOWN_CHARS_MAX) + "'; allowed: "
                        + String.join(", ", allowed));
            }
        }
    }

    Optional<String> text(String name) {
        return field(name, String.class, "a string");
    }

    Optional<Boolean> flag(String name) {
        return field(name, Boolean.class, "true or false");
    }

    Optional<Long> number(String name, long min, long max) {
        String expected = "an integer from " + min + " to " + max;
        Optional<Long> number = field(name, Long.class, expected);
        if (number.isPresent() && (number.get() < min || number.get() > max)) {
            throw wrongField(name, expected);
        }
        return number;
    }

    /** The text in the field {@code name}, or the bytes in {@code nameBase64}. */
    Optional<ByteString> bytes(String name) {
        Optional<String> text = text(name);
        Optional<String> encoded = text(name + "Base64");
        if (text.isPresent() && encoded.isPresent()) {
            throw wrong("has both " + name + " and " + name + "Base64; send one of them");
        }
        if (text.isPresent() && !StandardCharsets.UTF_8.newEncoder().canEncode(text.get())) {
            throw wrongField(name, "Unicode text without unpaired surrogates");
        }
        try {
            return text.map(ByteString::copyFromUtf8)
                    .or(() -> encoded.map(Base64.getDecoder()::decode).map(ByteString::copyFrom));
        } catch (IllegalArgumentException e) {
            throw wrongField(name + "Base64", "Base64");
        }
    }

    /** Empty if the field is absent. */
    List<JsonObject> objects(String name) {
        List<?> elements = field(name, List.class, "an array").orElse(List.of());
        List<JsonObject> objects = new ArrayList<>();
        elements.forEach(element -> objects.add(new JsonObject(name + "[" + objects.size() + "]", element)));
        return objects;
    }

    private <T> Optional<T> field(String name, Class<T> type, String expected) {
        Object value = fields.get(name);
        if (value != null && !type.isInstance(value)) {
            throw wrongField(name, expected);
        }
        return Optional.ofNullable(type.cast(value));
    }

    private HttpException wrongField(String name, String expected) {
        return HttpException.badRequest((place.isEmpty() ? "" : place + ".") + name + " must be " + expected);
    }

    /** {@code what} continues a sentence whose subject is this object. */
    HttpException wrong(String what) {
        return HttpException.badRequest((place.isEmpty() ? "the body" : place) + " " + what);
    }
}
