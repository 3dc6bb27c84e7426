package io.tenure.api.etcd.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.kv.store.KeyChange;
import io.tenure.storage.entry.KeyValue;
import java.util.Arrays;

/** Turns the store's records into messages, which share their bytes. */
public final class Records {
    /** The memory of a record's array header, its messages and its place in a collection. */
    public static final int OVERHEAD_BYTES = 200;

    private Records() {}

    public static ByteString key(byte[] record) {
        return UnsafeByteOperations.unsafeWrap(record, KeyValue.keyStart(), KeyValue.keyLength(record));
    }

    public static ByteString value(byte[] record) {
        return UnsafeByteOperations.unsafeWrap(record, KeyValue.valueStart(record), KeyValue.valueLength(record));
    }

    public static Kv kv(byte[] record, boolean withValue) {
        return Kv.newBuilder()
                .setKey(key(record))
                .setCreateRevision(KeyValue.createRevision(record))
                .setModRevision(KeyValue.revision(record))
                .setVersion(KeyValue.version(record))
                .setLease(KeyValue.lease(record))
                .setValue(withValue ? value(record) : ByteString.EMPTY)
                .build();
    }

    /** Throws {@code Versions.GoneException} if the change lacks something that the event needs. */
    public static Event event(KeyChange change, boolean withPrevious) {
        byte[] before = change.before(withPrevious);
        Event.Builder event = Event.newBuilder();
        if (change.isDeletion()) {
            event.setType(Event.EventType.DELETE)
                    .setKv(Kv.newBuilder().setKey(key(before)).setModRevision(change.index()));
        } else {
            event.setKv(kv(change.after(), true));
        }
        if (withPrevious && before != null) {
            event.setPrevKv(kv(before, true));
        }
        return event.build();
    }

    /** Returns the bytes that an element adds to a message, if its field's number is below 16. */
    public static int elementBytes(Message element) {
        return CodedOutputStream.computeMessageSize(1, element);
    }

    public static int compareKeys(byte[] a, byte[] b) {
        int from = KeyValue.keyStart();
        return Arrays.compareUnsigned(a, from, KeyValue.valueStart(a), b, from, KeyValue.valueStart(b));
    }

    public static int compareValues(byte[] a, byte[] b) {
        int fromA = KeyValue.valueStart(a);
        int fromB = KeyValue.valueStart(b);
        return Arrays.compareUnsigned(
                a, fromA, fromA + KeyValue.valueLength(a), b, fromB, fromB + KeyValue.valueLength(b));
    }
}
