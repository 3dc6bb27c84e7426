package io.tenure.api.etcd.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.ParsedRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.BitSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Turns a JSON object into a request by protobuf's JSON mapping, at a cost in time and memory that its size limits. It
 * skips unknown fields.
 */
final class JsonReader {
    /** The start of the error for a number that its client may have rounded. */
    static final String ROUNDED = "a number may have lost its last digits: ";

    /** Lua's cjson writes 14 digits, and an exponent if a number has more. */
    private static final long ROUNDED_MIN = 100_000_000_000_000L;

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,40}(\\.[0-9]{1,40})?([eE][+-]?[0-9]{1,3})?");

    /** Each level of a Txn nests three brackets, and the port accepts 128 levels. */
    private static final int DEPTH_MAX = 3 * 128 + 8;

    /** This fits the largest value in Base64, and is far below Jackson's own limit. */
    private static final int STRING_CHARS_MAX = 20_000_000;

    /** Jackson would otherwise keep field names and large buffers, which nobody counts. */
    static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxStringLength(STRING_CHARS_MAX)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
            .build();

    private final JsonParser parser;
    private int elementCount;

    private JsonReader(JsonParser parser) {
        this.parser = parser;
    }

    /** Reads what {@link JsonSplitter} has collected, which has limited its size. Blank text is an empty request. */
    static ParsedRequest read(EtcdMethod method, String object, int messageBytesMax) throws BadCallException {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), object)) {
            if (parser.nextToken() != null && !parser.hasToken(JsonToken.START_OBJECT)) {
                throw notAnObject();
            }
            Message request = new JsonReader(parser).message(method.request().newBuilderForType());
            if (parser.nextToken() != null) {
                throw BadCallException.invalid("this method takes one JSON object, but the body has more after it");
            } else if (request.getSerializedSize() > messageBytesMax) {
                throw JsonSplitter.tooLarge(messageBytesMax);
            }
            return new ParsedRequest(
                    request,
                    ParsedRequest.measure(method, request.toByteString().newCodedInput()));
        } catch (JacksonException e) {
            throw refusal(e);
        } catch (IOException e) {
            throw new UncheckedIOException("a message that protobuf has built is valid", e);
        }
    }

    static BadCallException notAnObject() {
        return BadCallException.invalid("a request must be a JSON object, such as {\"key\": \"Zm9v\"}");
    }

    static BadCallException cutOff() {
        return BadCallException.invalid("the body ends in the middle of a JSON object");
    }

    /** Explains why Jackson has failed. It reads from memory, so only the text can be at fault. */
    static BadCallException refusal(JacksonException e) {
        if (e.getOriginalMessage().startsWith("Unexpected end-of-input")) {
            return cutOff();
        } else if (e.getOriginalMessage().startsWith("Document nesting depth")) {
            return BadCallException.invalid("the JSON is nested more than " + DEPTH_MAX + " levels deep");
        }
        // A client cannot enable a feature of the parser, and Jackson does not say where an open bracket is.
        String reason = e.getOriginalMessage()
                .replaceFirst("require enabling `.*", "are not allowed")
                .replaceFirst(" \\(for \\w+ starting at .*", "");
        TokenStreamLocation at = e.getLocation();
        String where = at == null ? "" : " at character " + Math.max(at.getCharOffset(), at.getByteOffset());
        return BadCallException.invalid(
                "the request is not valid JSON" + where + ": " + BadCallException.shown(reason));
    }

    private Message message(Message.Builder builder) throws BadCallException {
        BitSet seen = new BitSet();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            FieldDescriptor field = fieldOf(builder.getDescriptorForType(), parser.currentName());
            if (parser.nextToken() == JsonToken.VALUE_NULL || field == null) {
                parser.skipChildren();
                continue;
            }
            OneofDescriptor choice = field.getContainingOneof();
            FieldDescriptor rival = choice == null ? null : builder.getOneofFieldDescriptor(choice);
            if (seen.get(field.getIndex()) || rival != null) {
                throw BadCallException.invalid("the field " + field.getName() + " must not follow "
                        + (rival == null ? field : rival).getName() + " in the same object");
            }
            seen.set(field.getIndex());
            if (field.isRepeated()) {
                list(builder, field);
            } else {
                builder.setField(field, value(builder, field));
            }
        }
        return builder.build();
    }

    private static FieldDescriptor fieldOf(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private void list(Message.Builder builder, FieldDescriptor field) throws BadCallException {
        require(parser.hasToken(JsonToken.START_ARRAY), field, "a list");
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (++elementCount > ParsedRequest.ELEMENTS_MAX) {
                throw ParsedRequest.tooManyElements();
            }
            builder.addRepeatedField(field, value(builder, field));
        }
    }

    private Object value(Message.Builder parent, FieldDescriptor field) throws BadCallException {
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                require(parser.hasToken(JsonToken.START_OBJECT), field, "an object");
                yield message(parent.newBuilderForField(field));
            }
            case BOOLEAN -> {
                require(parser.currentToken().isBoolean(), field, "true or false");
                yield parser.getBooleanValue();
            }
            case STRING -> {
                require(parser.hasToken(JsonToken.VALUE_STRING), field, "a string");
                yield parser.getString();
            }
            case BYTE_STRING -> UnsafeByteOperations.unsafeWrap(bytes(field));
            case LONG -> integer(field);
            case ENUM -> constant(field);
            case INT, FLOAT, DOUBLE -> throw new IllegalStateException(field + " has a type that etcd does not use");
        };
    }

    /** Both alphabets are valid, with or without padding. */
    private byte[] bytes(FieldDescriptor field) throws BadCallException {
        require(parser.hasToken(JsonToken.VALUE_STRING), field, "a string in Base64");
        // The program base64 wraps its output. The decoder for MIME would also skip any other character.
        String text = parser.getString().replace("\n", "").replace("\r", "");
        boolean isUrlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        try {
            return (isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
        } catch (IllegalArgumentException e) {
            throw invalid(field, "a string in Base64, without spaces");
        }
    }

    private long integer(FieldDescriptor field) throws BadCallException {
        String text = parser.getString();
        require(NUMBER.matcher(text).matches(), field, "an integer");
        BigDecimal number = new BigDecimal(text);
        long value;
        try {
            value = number.longValueExact();
        } catch (ArithmeticException e) {
            throw invalid(field, "an integer of 64 bits");
        }
        if (number.scale() < 0 && value >= ROUNDED_MIN) {
            // A watch from a revision that was rounded up would skip events, and nobody would notice.
            throw BadCallException.invalid(ROUNDED + field.getName() + " is " + text
                    + "; send all of its digits, or a string; in Lua, call cjson.encode_number_precision(16)");
        }
        return value;
    }

    /** An unknown name is refused. If it were skipped, a Txn would test something else than its client meant. */
    private EnumValueDescriptor constant(FieldDescriptor field) throws BadCallException {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT) && parser.getNumberType() == JsonParser.NumberType.INT) {
            return field.getEnumType().findValueByNumberCreatingIfUnknown(parser.getIntValue());
        }
        String name = parser.getString();
        for (EnumValueDescriptor each : field.getEnumType().getValues()) {
            if (each.getName().equals(name) || String.valueOf(each.getNumber()).equals(name)) {
                return each;
            }
        }
        throw invalid(field, "one of " + field.getEnumType().getValues());
    }

    private static void require(boolean isValid, FieldDescriptor field, String expected) throws BadCallException {
        if (!isValid) {
            throw invalid(field, expected);
        }
    }

    /** The text never repeats the value, which may be a secret. */
    private static BadCallException invalid(FieldDescriptor field, String expected) {
        return BadCallException.invalid("the field " + field.getName() + " must be " + expected);
    }
}
