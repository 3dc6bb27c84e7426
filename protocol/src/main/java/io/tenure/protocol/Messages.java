package io.tenure.protocol;

import com.google.protobuf.MessageLite;

/** Replaces protobuf methods that load descriptors, which takes tenths of a second on first use. Thread-safe. */
public final class Messages {
    private Messages() {}

    /** Returns a hash that is equal for equal messages, unless they contain maps or unknown fields. */
    public static int hash(MessageLite message) {
        return message.toByteString().hashCode();
    }
}
