package io.tenure.client;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HistoryGap;
import java.util.OptionalLong;

/**
 * No node has the requested revision or time in its history, or a large deletion had then removed only a part of the
 * requested keys. A read never returns another state instead, but this exception names the nearest readable revisions.
 */
public final class HistoryUnavailableException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    private final long earlier;
    private final long later;

    HistoryUnavailableException(String message, ClientReply reply) {
        super(message, reply.getNodeId(), reply.getTerm());
        HistoryGap gap = reply.getHistory().getGap();
        earlier = gap.hasBefore() ? gap.getBefore().getRevision() : -1;
        later = gap.hasAfter() ? gap.getAfter().getRevision() : -1;
    }

    /** Returns the nearest readable revision before the requested state, if there is one. */
    public OptionalLong earlierRevision() {
        return earlier < 0 ? OptionalLong.empty() : OptionalLong.of(earlier);
    }

    /** Returns the nearest readable revision after the requested state, if there is one. */
    public OptionalLong laterRevision() {
        return later < 0 ? OptionalLong.empty() : OptionalLong.of(later);
    }
}
