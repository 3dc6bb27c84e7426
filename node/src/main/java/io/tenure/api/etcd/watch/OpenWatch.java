package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.kv.store.KeyChange;
import io.tenure.model.request.KeyInterval;

/** One watch of a stream. It has no queue, only a cursor in the ring. */
final class OpenWatch {
    /** The memory of a watch and its entries in all tables, apart from its keys. */
    private static final int FIXED_BYTES = 640;

    /** How a watch gets its next events. */
    enum State {
        /** It takes part in the {@link WatchRounds}, and has all events up to the shared cursor. */
        CURRENT,
        /** It reads its changes by itself, whenever its stream is writable. */
        LAGGING,
        /** The ring lacks its next changes, so it waits for the {@link WatchHistory}. */
        WAITING,
        /** It is canceled, or compacted. */
        ENDED
    }

    final WatchStream stream;
    final long id;
    final KeyInterval keys;
    final boolean wantsPrevious;
    final boolean allowsFragments;
    private final boolean wantsPuts;
    private final boolean wantsDeletes;

    State state = State.LAGGING;

    /** No event up to this revision is left to send. For a current watch, the shared cursor counts if it is higher. */
    long sentUpTo;

    /** Whether the watch has had no event since its progress was last due. */
    boolean isQuiet = true;

    OpenWatch(WatchStream stream, long id, KeyInterval keys, WatchCreateRequest request, long sentUpTo) {
        this.stream = stream;
        this.id = id;
        this.keys = keys;
        this.sentUpTo = sentUpTo;
        wantsPrevious = request.getPrevKv();
        allowsFragments = request.getFragment();
        wantsPuts = !request.getFiltersValueList().contains(WatchCreateRequest.FilterType.NOPUT_VALUE);
        wantsDeletes = !request.getFiltersValueList().contains(WatchCreateRequest.FilterType.NODELETE_VALUE);
    }

    static long bytesFor(KeyInterval keys) {
        return FIXED_BYTES + 2L * keys.start().length + keys.end().length;
    }

    /** Whether a change of one of its keys is an event for this watch. */
    boolean wants(KeyChange change) {
        return change.index() > sentUpTo && (change.isDeletion() ? wantsDeletes : wantsPuts);
    }

    WatchResponse.Builder response(ResponseHeader header) {
        return WatchResponse.newBuilder().setHeader(header).setWatchId(id);
    }
}
