package io.tenure.protocol;

import com.google.protobuf.MessageLite;

/** What protobuf would load its descriptors for, which takes a cold thread some tenths of a second. Any thread. */
public final class Messages {
    private Messages() {}

    /** The same for equal messages, as long as none has a map or fields that this release does not know. */
    public static int hash(MessageLite message) {
        return message.toByteString().hashCode();
    }
}
