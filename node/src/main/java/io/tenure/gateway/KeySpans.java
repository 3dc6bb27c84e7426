package io.tenure.gateway;

import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.KeySpan;

/** Translates the key ranges of requests. */
public final class KeySpans {
    private KeySpans() {}

    public static KeyInterval intervalOf(KeySpan span) {
        return new KeyInterval(
                span.getStart().toByteArray(), span.hasEnd() ? span.getEnd().toByteArray() : null);
    }
}
