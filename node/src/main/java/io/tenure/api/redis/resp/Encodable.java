package io.tenure.api.redis.resp;

import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * How a {@link Reply} is encoded: its start, followed by its parts. These methods are not in {@code Reply}, because
 * default methods next to its constants could deadlock class initialization.
 */
interface Encodable {
    /** The memory of a reply object, its wrapper of bytes, and the references to them. */
    int OVERHEAD_BYTES = 64;

    /** Encodes all that comes before the parts. */
    void writeStart(ByteBuf out, boolean resp3);

    default List<Reply> parts() {
        return List.of();
    }

    /** The memory that this reply uses without its parts. */
    default long ownBytes() {
        return OVERHEAD_BYTES;
    }

    /** The memory that this reply uses with its parts. */
    default long heldBytes() {
        long bytes = ownBytes();
        for (Reply part : parts()) {
            bytes += part.heldBytes();
        }
        return bytes;
    }
}
