package io.tenure.storage.entry;

import io.tenure.raft.lease.KeyPrefixes;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Converts the prefixes of a read lease from and to the text in which operators write them. */
public final class PrefixText {
    private PrefixText() {}

    /**
     * Returns the prefixes in UTF-8. An empty list means all keys.
     *
     * @throws IllegalArgumentException if one is not valid Unicode, or they exceed the limits of {@link KeyPrefixes}
     */
    public static KeyPrefixes parse(List<String> texts) {
        if (!texts.stream().allMatch(StandardCharsets.UTF_8.newEncoder()::canEncode)) {
            throw new IllegalArgumentException("a prefix of a read lease must be valid Unicode text");
        }
        return KeyPrefixes.of(texts.stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList());
    }

    public static List<String> of(KeyPrefixes prefixes) {
        return prefixes.list().stream()
                .map(prefix -> new String(prefix, StandardCharsets.UTF_8))
                .toList();
    }
}
