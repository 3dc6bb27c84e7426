package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Streams the object that {@code etcdctl get -w json} prints, or that etcd's HTTP gateway returns. Both omit every
 * field that is empty, zero or false.
 */
final class EtcdResponse {
    static final List<String> FIELDS = List.of("header", "kvs", "more", "count");

    private static final List<String> KEY_FIELDS =
            List.of("key", "value", "lease", "create_revision", "mod_revision", "version");

    /** After this many keys without any value, the input is assumed to come from {@code --keys-only}. */
    private static final int HELD_KEYS_MAX = 10_000;

    private final Deque<Entry> held = new ArrayDeque<>();
    private final boolean allowsEmptyValues;
    private final JsonParser json;
    private final JsonFields fields;
    private final Skipped skipped;
    private boolean isInKeys;
    private boolean isAtEnd;
    private boolean hasKeys;
    private boolean hasValues;
    private boolean countsKeys;

    /** The parser must be at the name of the first field. */
    EtcdResponse(JsonParser json, Skipped skipped, boolean allowsEmptyValues) throws IOException {
        this.allowsEmptyValues = allowsEmptyValues;
        this.json = json;
        this.skipped = skipped;
        fields = new JsonFields(json, FIELDS);
        read(fields.current());
    }

    /**
     * Returns the next key that has no lease, or null at the end of the object. Output of {@code --keys-only} looks
     * like keys with empty values and would erase the existing ones, so keys are held back until one has a value.
     */
    Entry next() throws IOException {
        while (!allowsEmptyValues && !hasValues && !isAtEnd && held.size() < HELD_KEYS_MAX) {
            Entry entry = readNext();
            if (entry != null) {
                held.add(entry);
            }
        }
        if (!hasValues && !held.isEmpty()) {
            throw new InvalidInputException(
                    held.element().where() + ": this output of etcdctl has keys but no values; run it"
                            + " without --keys-only, or add --allow-empty-values to kv import if they really are empty");
        }
        return held.isEmpty() ? readNext() : held.remove();
    }

    private Entry readNext() throws IOException {
        while (!isAtEnd) {
            while (isInKeys && json.nextToken() != JsonToken.END_ARRAY) {
                Entry entry = readKey();
                if (entry != null) {
                    return entry;
                }
            }
            isInKeys = false;
            String name = fields.next();
            if (name == null) {
                if (countsKeys && !hasKeys) {
                    throw fields.invalid(
                            "this output of etcdctl counts keys but has none; run it without --count-only");
                }
                isAtEnd = true;
            } else {
                read(name);
            }
        }
        return null;
    }

    private void read(String name) throws IOException {
        switch (name) {
            case "header" -> {
                fields.require(json.currentToken() == JsonToken.START_OBJECT, "an object");
                json.skipChildren();
            }
            case "kvs" -> {
                fields.require(json.currentToken() == JsonToken.START_ARRAY, "an array");
                isInKeys = true;
            }
            case "more" -> {
                fields.require(json.currentToken().isBoolean(), "true or false");
                if (json.getBooleanValue()) {
                    throw fields.invalid(
                            "this output of etcdctl is incomplete, because it has \"more\":true; run it without --limit");
                }
            }
            default -> countsKeys = !fields.isZero();
        }
    }

    /** Returns null if the key is skipped. */
    private Entry readKey() throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw fields.invalid("'kvs' contains " + JsonFields.describe(json) + "; it must contain only objects");
        }
        int line = json.currentTokenLocation().getLineNr();
        JsonFields keyFields = new JsonFields(json, KEY_FIELDS);
        ByteString key = null;
        ByteString value = ByteString.EMPTY;
        boolean hasLease = false;
        for (String name = keyFields.next(); name != null; name = keyFields.next()) {
            switch (name) {
                case "key" -> key = keyFields.base64();
                case "value" -> value = keyFields.base64();
                case "lease" -> hasLease = !keyFields.isZero();
                default -> keyFields.requireNumber();
            }
        }
        if (key == null) {
            throw keyFields.invalid("the field 'key' is missing; each object in 'kvs' needs one");
        }
        hasKeys = true;
        hasValues |= !value.isEmpty();
        if (hasLease) {
            skipped.add("lease", "with an etcd lease, whose TTL is not in etcd's output", key);
            return null;
        }
        return JsonFields.withinLimits(new Entry(key, value, 0, line));
    }
}
