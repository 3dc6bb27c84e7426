package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;

/** Reads the fields of one JSON object strictly: each must be known, appear once, and have the right type. */
final class JsonFields {
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,20}");

    private final JsonParser json;
    private final List<String> known;
    private int seenBits;
    private String name;

    /** The parser must be at the start of the object, or at its first field if {@link #current} is called first. */
    JsonFields(JsonParser json, List<String> known) {
        this.json = json;
        this.known = known;
    }

    /** Moves to the value of the next field and returns its name, or returns null at the end of the object. */
    String next() throws IOException {
        json.nextToken();
        return current();
    }

    /** Like {@link #next}, if the parser is already at the name of a field or at the end of the object. */
    String current() throws IOException {
        if (json.currentToken() == JsonToken.END_OBJECT) {
            return null;
        }
        name = json.currentName();
        int index = known.indexOf(name);
        if (index < 0) {
            throw invalid("unknown field " + Entry.quote(name) + "; the fields are " + String.join(", ", known)
                    + adviceFor(name));
        }
        if ((seenBits & (1 << index)) != 0) {
            throw invalid("the field '" + name + "' appears twice; remove one");
        }
        seenBits |= 1 << index;
        json.nextToken();
        return name;
    }

    private static String adviceFor(String unknownField) {
        return switch (unknownField) {
            case "revision" -> ". Use 'kv export' instead of 'kv scan', which omits TTLs";
            case Exporter.FAILURE_FIELD -> ". A 'kv export' that fails ends with such a line; export the keys again";
            case "LockIndex", "CreateIndex" -> ". Use 'consul kv export' instead of Consul's HTTP API";
            default -> "";
        };
    }

    /** Returns whether this known field has appeared so far. */
    boolean has(String field) {
        return (seenBits & (1 << known.indexOf(field))) != 0;
    }

    ByteString text() throws IOException {
        String text = string();
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw invalid("'" + name + "' has the lone surrogate \\u" + Integer.toHexString(codePoint)
                        + ", which is not text; put binary data into '" + name + "Base64'");
            }
            at += Character.charCount(codePoint);
        }
        return ByteString.copyFromUtf8(text);
    }

    ByteString base64() throws IOException {
        try {
            return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(string()));
        } catch (IllegalArgumentException e) {
            throw new InvalidInputException(
                    at(json.currentTokenLocation()) + "'" + name
                            + "' is not base64; use the standard alphabet without line breaks, such as \"/wA=\"",
                    e);
        }
    }

    private String string() throws IOException {
        require(json.currentToken() == JsonToken.VALUE_STRING, "a string in double quotes");
        return json.getString();
    }

    /** Returns 0 for null. */
    long ttlMillis() throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return 0;
        }
        // Many programs write a computed integer as 1500.0. A double represents every valid TTL exactly.
        double millis = json.currentToken().isNumeric() ? json.getDoubleValue() : 0;
        if (millis != Math.rint(millis) || millis < 1 || millis > (double) Limits.TTL_MILLIS_MAX) {
            throw wrongValue("an integer from 1 to " + Limits.TTL_MILLIS_MAX
                    + " (100 years), or be omitted if the key never expires");
        }
        return (long) millis;
    }

    boolean isZero() throws IOException {
        requireNumber();
        return Double.parseDouble(json.getString()) == 0;
    }

    /** Also accepts an integer in a string, which is how etcd's HTTP gateway writes all 64-bit numbers. */
    void requireNumber() throws IOException {
        require(
                json.currentToken().isNumeric()
                        || INTEGER.matcher(json.getString()).matches(),
                "a number");
    }

    /** Fails unless the current value is what the field needs. */
    void require(boolean isRight, String expected) throws IOException {
        if (!isRight) {
            throw wrongValue(expected);
        }
    }

    private InvalidInputException wrongValue(String expected) {
        return invalid("'" + name + "' is " + describe(json) + "; it must be " + expected);
    }

    /** Returns the entry if any cluster could store it. */
    static Entry withinLimits(Entry entry) throws InvalidInputException {
        String wrong = Limits.tooLong("key", entry.key().size(), Limits.KEY_BYTES_MAX);
        wrong = wrong == null ? Limits.tooLong("value", entry.value().size(), Limits.VALUE_BYTES_MAX_HIGHEST) : wrong;
        if (wrong != null) {
            throw new InvalidInputException(entry.where() + ": " + wrong);
        }
        return entry;
    }

    InvalidInputException invalid(String problem) {
        return new InvalidInputException(at(json.currentTokenLocation()) + problem);
    }

    static String at(TokenStreamLocation location) {
        return "line " + location.getLineNr() + ", column " + Math.max(1, location.getColumnNr()) + ": ";
    }

    /** Names the current token in a message. It omits strings, which may be long or secret. */
    static String describe(JsonParser json) {
        return switch (json.currentToken()) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_STRING -> "a string";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "the number " + json.getString();
            default -> json.getString();
        };
    }
}
