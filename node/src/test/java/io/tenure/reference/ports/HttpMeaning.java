package io.tenure.reference.ports;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * A request of the HTTP port with what it means.
 *
 * @param route the name of the constant in {@code Route}
 * @param transaction null if the request is malformed, and must get the status 400
 */
public record HttpMeaning(String route, Request request, TransactionRequest transaction, Wording wording) {
    /** Stands for the field {@code error}, whose text is not compared. */
    public static final Map<String, Object> ERROR = Map.of("error", true);

    /** {@code target} is the path with the query, which is encoded already. */
    public record Request(String method, String target, Map<String, String> headers, ByteString body) {
        public static Request of(String method, String target) {
            return new Request(method, target, Map.of(), ByteString.EMPTY);
        }

        public Request withHeader(String name, String value) {
            Map<String, String> more = new TreeMap<>(headers);
            more.put(name, value);
            return new Request(method, target, more, body);
        }

        public Request with(String parameter) {
            return new Request(method, target + (target.contains("?") ? "&" : "?") + parameter, headers, body);
        }
    }

    /** Returns the response in the form of {@link #describe}, with the placeholders of {@link Patterns}. */
    public interface Wording {
        /** {@code revision} is the one at which the transaction has changed keys, and {@code nowMillis} its time. */
        String of(TransactionReply reply, long revision, long nowMillis);
    }

    /** Returns a response as one line, in which the fields of JSON are sorted. {@code etag} may be null. */
    public static String describe(int status, String etag, String contentType, ByteString body) {
        boolean isJson = contentType != null && contentType.startsWith("application/json") && !body.isEmpty();
        return describe(status, etag, isJson ? parse(body) : Patterns.letters(body));
    }

    /** {@code body} is a map of fields, or the text of a body that is no JSON. */
    public static String describe(int status, String etag, Object body) {
        return status + (etag == null ? " " : " ETag " + etag + " ") + (body instanceof String ? body : sorted(body));
    }

    public static Map<?, ?> parse(ByteString json) {
        return JsonMapper.shared().readValue(json.toByteArray(), Map.class);
    }

    public static String sorted(Object json) {
        return switch (json) {
            case Map<?, ?> fields -> {
                Map<Object, String> texts = new TreeMap<>();
                fields.forEach((name, value) -> texts.put(name, name.equals("error") ? "..." : sorted(value)));
                yield texts.toString();
            }
            case List<?> all -> all.stream().map(HttpMeaning::sorted).toList().toString();
            case String text when !text.startsWith("<") -> '"' + text + '"';
            case null, default -> String.valueOf(json);
        };
    }

    /** Encodes bytes for a path or a query. */
    public static String encode(ByteString bytes) {
        return Patterns.letters(bytes)
                .chars()
                .mapToObj(each -> Character.toString(each).matches("[\\w/]")
                        ? Character.toString(each)
                        : "%" + HexFormat.of().toHexDigits((byte) each))
                .collect(Collectors.joining());
    }

    /** Adds bytes to an object as text, or else in Base64. */
    public static Map<String, Object> put(Map<String, Object> fields, String name, ByteString bytes) {
        fields.put(
                bytes.isValidUtf8() ? name : name + "Base64",
                bytes.isValidUtf8() ? bytes.toStringUtf8() : Base64.getEncoder().encodeToString(bytes.toByteArray()));
        return fields;
    }

    public static Map<String, Object> named(ByteString key, Map<String, ?> more) {
        return put(new TreeMap<>(more), "key", key);
    }

    /** Returns a key with its revision, and with its value and lease if it has them. */
    public static Map<String, Object> fields(ByteString key, KeyVersion version, Map<String, ?> more) {
        Map<String, Object> fields = named(key, more);
        fields.put("revision", version.getRevision());
        if (version.getLease() != 0) {
            fields.put("lease", HexFormat.of().toHexDigits(version.getLease()));
        }
        return version.hasValue() ? put(fields, "value", version.getValue()) : fields;
    }
}
