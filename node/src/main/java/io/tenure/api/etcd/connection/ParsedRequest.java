package io.tenure.api.etcd.connection;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.stage.HeapBytes;
import io.tenure.transport.ParsedSize;
import java.io.IOException;

/** A request, and the memory that it takes. */
public record ParsedRequest(Message message, long bytes) {
    /** The comparisons and operations of a Txn with all that it nests. */
    public static final int ELEMENTS_MAX = 20_000;

    /** Each level of a Txn nests two messages. With its default limit on operations, etcd accepts 128 levels. */
    public static final int DEPTH_MAX = 2 * 128 + 2;

    /** Returns the memory that an encoded request will take, or refuses one that would be too costly to parse. */
    public static long measure(EtcdMethod method, CodedInputStream encoding) throws IOException, BadCallException {
        ParsedSize size = ParsedSize.of(method.request().getDescriptorForType(), encoding, DEPTH_MAX);
        if (size.isTooDeep() || size.elementCount() > ELEMENTS_MAX) {
            throw tooManyElements();
        }
        return HeapBytes.ofArray(size.bytes());
    }

    public static BadCallException tooManyElements() {
        return BadCallException.invalid("etcdserver: too many operations in txn request");
    }
}
