package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tenure.reference.random.Arguments;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Converts between etcd's messages and the JSON of its gateway. */
final class JsonMessages {
    private JsonMessages() {}

    /** Draws among the spellings that the gateway accepts. */
    static String print(Object value, Arguments draw) {
        return switch (value) {
            case Message message ->
                message.getAllFields().entrySet().stream()
                        .map(field -> '"'
                                + (draw.oneIn(2)
                                        ? field.getKey().getName()
                                        : field.getKey().getJsonName())
                                + "\":" + print(field.getValue(), draw))
                        .collect(Collectors.joining(",", "{", ignored(message, draw) + "}"));
            case List<?> all -> all.stream().map(each -> print(each, draw)).collect(Collectors.joining(",", "[", "]"));
            case ByteString bytes ->
                '"'
                        + (draw.oneIn(4) ? Base64.getUrlEncoder().withoutPadding() : Base64.getEncoder())
                                .encodeToString(bytes.toByteArray())
                        + '"';
            case EnumValueDescriptor constant ->
                constant.getIndex() < 0 || draw.oneIn(2) ? "" + constant.getNumber() : '"' + constant.getName() + '"';
            case Long number when number != number.intValue() || draw.oneIn(2) -> "\"" + number + '"';
            case Long number when draw.oneIn(3) -> number + draw.pick(List.of(".0", "e0", ".00E+0"));
            default -> value.toString();
        };
    }

    /** Sometimes returns a further field that is unknown or null. */
    private static String ignored(Message message, Arguments draw) {
        List<String> fields = Stream.concat(
                        Stream.of("\"x\":{\"key\":[\"}\",\"\\\"\"]}"),
                        message.getDescriptorForType().getFields().stream()
                                .filter(field -> !message.getAllFields().containsKey(field))
                                .map(field -> '"' + field.getName() + "\":null"))
                .toList();
        return draw.oneIn(6) ? (message.getAllFields().isEmpty() ? "" : ",") + draw.pick(fields) : "";
    }

    /** Accepts only what etcd writes: the names of the .proto file, and 64-bit numbers as strings. */
    static Message parse(JsonNode json, Message.Builder message) {
        json.properties().forEach(property -> {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(property.getKey());
            assertThat(field).as("the field %s", property.getKey()).isNotNull();
            if (field.isRepeated()) {
                property.getValue().forEach(each -> message.addRepeatedField(field, valueOf(each, field, message)));
            } else {
                message.setField(field, valueOf(property.getValue(), field, message));
            }
        });
        return message.build();
    }

    private static Object valueOf(JsonNode json, FieldDescriptor field, Message.Builder parent) {
        return switch (field.getJavaType()) {
            case MESSAGE -> parse(json, parent.newBuilderForField(field));
            case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(json.stringValue()));
            case LONG ->
                field.getType() == FieldDescriptor.Type.UINT64
                        ? Long.parseUnsignedLong(json.stringValue())
                        : Long.parseLong(json.stringValue());
            case ENUM -> field.getEnumType().findValueByName(json.stringValue());
            case BOOLEAN -> json.booleanValue();
            default -> json.stringValue();
        };
    }
}
