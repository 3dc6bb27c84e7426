package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeySpan;

/** Decides whether a valid request may run. The gateway asks it once for every request, on every port and fast path. */
@FunctionalInterface
public interface RequestGate {
    /** Admits every request. */
    RequestGate OPEN = (caller, keys) -> null;

    /** Returns why the request is refused, or null to admit it. {@code keys} is valid only during the call. */
    String refusal(Caller caller, Keys keys);

    /** The keys that a request touches. They are listed on demand, so a gate that ignores them costs nothing. */
    interface Keys {
        /** Reports each key and range, some perhaps more than once. */
        void accept(Visitor visitor);
    }

    /** Receives the keys of a request. */
    interface Visitor {
        void reads(ByteString key);

        void readsRange(KeySpan range);

        void writes(ByteString key);
    }
}
