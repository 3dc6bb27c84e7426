package io.tenure.api.etcd.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Prints a response as etcd does: with the names of the proto file, 64-bit numbers as strings, and no default values.
 * It can stop anywhere, so a large response never exists as one text.
 */
final class JsonPrinter {
    /** A multiple of three, so that only the last step has padding. */
    private static final int BASE64_STEP_BYTES = 48 << 10;

    /** An object, whose items are its fields, or a list. */
    private static final class Level {
        final Iterator<?> items;
        final FieldDescriptor list;
        final String end;
        String separator = "";

        Level(Iterator<?> items, FieldDescriptor list, String end) {
            this.items = items;
            this.list = list;
            this.end = end;
        }
    }

    private final ArrayDeque<Level> levels = new ArrayDeque<>();
    private LongText text = new LongText();

    private JsonPrinter(String start, Level outermost) {
        text.append(start);
        levels.push(outermost);
    }

    /** Prints the fields of a message between two texts, which include its braces. */
    static JsonPrinter ofFields(String start, Message message, String end) {
        return new JsonPrinter(start, fieldsOf(message, end));
    }

    /** Prints the elements of a message's list between two texts, which include its brackets. */
    static JsonPrinter ofElements(String start, Message message, FieldDescriptor list, String end) {
        return new JsonPrinter(start, new Level(((List<?>) message.getField(list)).iterator(), list, end));
    }

    private static Level fieldsOf(Message message, String end) {
        return new Level(message.getAllFields().entrySet().iterator(), null, end);
    }

    static String quoted(String string) {
        return '"' + String.valueOf(JsonStringEncoder.getInstance().quoteAsCharArray(string)) + '"';
    }

    boolean isDone() {
        return levels.isEmpty();
    }

    /** Returns the next text. It ends with the first value that reaches {@code chars}. */
    CharSequence next(int chars) {
        while (!levels.isEmpty() && text.length() < chars) {
            step(levels.element());
        }
        LongText printed = text;
        text = new LongText();
        return printed;
    }

    private void step(Level level) {
        if (!level.items.hasNext()) {
            text.append(levels.pop().end);
            return;
        }
        text.append(level.separator);
        level.separator = ",";
        if (level.list != null) {
            value(level.list, level.items.next());
            return;
        }
        Map.Entry<?, ?> entry = (Map.Entry<?, ?>) level.items.next();
        FieldDescriptor field = (FieldDescriptor) entry.getKey();
        text.append("\"").append(field.getName()).append("\":");
        if (entry.getValue() instanceof List<?> elements) {
            text.append("[");
            levels.push(new Level(elements.iterator(), field, "]"));
        } else {
            value(field, entry.getValue());
        }
    }

    private void value(FieldDescriptor field, Object value) {
        switch (field.getType()) {
            case MESSAGE -> {
                text.append("{");
                levels.push(fieldsOf((Message) value, "}"));
            }
            case BOOL -> text.append(value.toString());
            case STRING -> text.append(quoted((String) value));
            case BYTES -> base64((ByteString) value);
            case INT64 -> plain(value.toString());
            case UINT64 -> plain(Long.toUnsignedString((Long) value));
            case ENUM -> constant((EnumValueDescriptor) value);
            default -> throw new IllegalStateException(field + " has a type that etcd does not use");
        }
    }

    private void base64(ByteString bytes) {
        text.append("\"");
        for (int from = 0; from < bytes.size(); from += BASE64_STEP_BYTES) {
            ByteString step = bytes.substring(from, Math.min(bytes.size(), from + BASE64_STEP_BYTES));
            text.append(Base64.getEncoder().encodeToString(step.toByteArray()));
        }
        text.append("\"");
    }

    private void constant(EnumValueDescriptor constant) {
        if (constant.getIndex() < 0) {
            text.append(Integer.toString(constant.getNumber()));
        } else {
            plain(constant.getName());
        }
    }

    private void plain(String needsNoEscapes) {
        text.append("\"").append(needsNoEscapes).append("\"");
    }
}
