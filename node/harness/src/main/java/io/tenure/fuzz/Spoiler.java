package io.tenure.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;

/** Corrupts valid messages, either by changing a protobuf field or by changing raw bytes. */
public final class Spoiler {
    private static final int BYTES_MAX = 40;

    private Spoiler() {}

    /** Returns the message with one field, at any depth, changed, added or cleared. */
    public static Message spoil(Message message, Choices choices) {
        Message.Builder corrupt = message.toBuilder();
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        if (fields.isEmpty()) {
            return message;
        }
        // Prefer fields that are set, because changing them is more likely to find a bug.
        List<FieldDescriptor> set = List.copyOf(message.getAllFields().keySet());
        FieldDescriptor field = set.isEmpty() || choices.onceIn(4)
                ? fields.get(choices.below(fields.size()))
                : set.get(choices.below(set.size()));
        if (choices.onceIn(8)) {
            corrupt.clearField(field);
        } else if (field.isRepeated()) {
            spoilRepeated(corrupt, field, choices);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            corrupt.setField(field, spoil((Message) corrupt.getField(field), choices));
        } else {
            corrupt.setField(field, value(field, corrupt.getField(field), choices));
        }
        return corrupt.buildPartial();
    }

    private static void spoilRepeated(Message.Builder corrupt, FieldDescriptor field, Choices choices) {
        int count = corrupt.getRepeatedFieldCount(field);
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (count == 0 || choices.onceIn(3)) {
            Object added = isMessage
                    ? corrupt.newBuilderForField(field).buildPartial()
                    : value(field, emptyElement(field), choices);
            corrupt.addRepeatedField(field, added);
            return;
        }
        int at = choices.below(count);
        Object before = corrupt.getRepeatedField(field, at);
        corrupt.setRepeatedField(
                field, at, isMessage ? spoil((Message) before, choices) : value(field, before, choices));
    }

    private static Object emptyElement(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case LONG -> 0L;
            case BOOLEAN -> false;
            case BYTE_STRING -> ByteString.EMPTY;
            default -> 0;
        };
    }

    private static Object value(FieldDescriptor field, Object before, Choices choices) {
        return switch (field.getJavaType()) {
            case INT -> choices.flip() ? (int) choices.number() : (Integer) before + choices.below(5) - 2;
            case LONG -> choices.flip() ? choices.number() : (Long) before + choices.below(5) - 2;
            case BOOLEAN -> !(Boolean) before;
            case STRING -> new String(choices.bytes(BYTES_MAX), java.nio.charset.StandardCharsets.ISO_8859_1);
            case BYTE_STRING -> ByteString.copyFrom(bytes(((ByteString) before).toByteArray(), choices));
            case ENUM -> any(field.getEnumType(), choices);
            case FLOAT, DOUBLE, MESSAGE -> before;
        };
    }

    private static Object any(EnumDescriptor type, Choices choices) {
        return choices.onceIn(4)
                ? type.findValueByNumberCreatingIfUnknown((int) choices.number())
                : type.getValues().get(choices.below(type.getValues().size()));
    }

    /** Returns a copy in which some bytes are changed, inserted or removed. */
    public static byte[] bytes(byte[] good, Choices choices) {
        if (good.length == 0) {
            return choices.bytes(BYTES_MAX);
        }
        byte[] corrupt = good.clone();
        int at = choices.below(good.length);
        switch (choices.below(6)) {
            case 0 -> corrupt[at] ^= (byte) (1 << choices.below(8));
            case 1 -> corrupt[at] = (byte) choices.below(256);
            case 2 -> corrupt = Arrays.copyOf(good, at);
            case 3 -> corrupt = join(Arrays.copyOf(good, at), choices.bytes(BYTES_MAX), good, at);
            case 4 -> {
                byte[] over = choices.bytes(Math.min(BYTES_MAX, good.length - at));
                System.arraycopy(over, 0, corrupt, at, over.length);
            }
            default -> corrupt = join(Arrays.copyOf(good, at), new byte[0], good, at + choices.below(good.length - at));
        }
        return corrupt;
    }

    private static byte[] join(byte[] head, byte[] middle, byte[] tailOf, int tailAt) {
        byte[] joined = Arrays.copyOf(head, head.length + middle.length + tailOf.length - tailAt);
        System.arraycopy(middle, 0, joined, head.length, middle.length);
        System.arraycopy(tailOf, tailAt, joined, head.length + middle.length, tailOf.length - tailAt);
        return joined;
    }
}
