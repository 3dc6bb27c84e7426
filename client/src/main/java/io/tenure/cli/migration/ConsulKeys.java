package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Converts the objects that {@code consul kv export} prints. They always have the field {@code flags}, and their values
 * are base64.
 */
final class ConsulKeys {
    /** The partition and namespace of the first key; null before it. */
    private List<ByteString> firstScope;

    private long keysWithFlags;
    private String example;

    /** Returns the entry with its value decoded. {@code scope} has its partition and namespace. */
    Entry decode(Entry entry, boolean hasFlags, List<ByteString> scope) throws InvalidInputException {
        if (firstScope == null) {
            firstScope = scope;
        } else if (!firstScope.equals(scope)) {
            throw new InvalidInputException(entry.where()
                    + ": it is from another Consul namespace or partition than the keys before it, and could"
                    + " overwrite one of them; export each one separately, and import it with its own --prefix");
        }
        if (hasFlags && keysWithFlags++ == 0) {
            example = Entry.quote(entry.key().toStringUtf8());
        }
        try {
            byte[] value = Base64.getDecoder().decode(entry.value().toByteArray());
            return new Entry(entry.key(), ByteString.copyFrom(value), entry.ttlMillis(), entry.line());
        } catch (IllegalArgumentException e) {
            throw new InvalidInputException(
                    entry.where() + ": the field 'flags' marks an export of Consul, but 'value' is not base64;"
                            + " remove 'flags' if the value is plain text",
                    e);
        }
    }

    Optional<String> warning() {
        return Optional.ofNullable(example)
                .map(key -> "Tenure does not store Consul's flags, which are set on " + keysWithFlags
                        + " of the keys, such as " + key);
    }
}
