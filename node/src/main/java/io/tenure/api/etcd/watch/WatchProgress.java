package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.Headers;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The progress responses of one stream. Each promises that all events up to its revision were sent before it.
 * Kubernetes would otherwise take a cache with missing events for current.
 */
final class WatchProgress {
    private final WatchStream stream;
    private final Headers headers;
    private final Set<OpenWatch> live = new LinkedHashSet<>();

    /** The watches that may lag, or start beyond the shared cursor. All others are known to be at that cursor. */
    private final Set<OpenWatch> unsettled = new LinkedHashSet<>();

    private final Set<OpenWatch> notified = new LinkedHashSet<>();
    private final Set<OpenWatch> due = new LinkedHashSet<>();
    private long requestCount;
    private long requestedRevision;

    WatchProgress(WatchStream stream, Headers headers) {
        this.stream = stream;
        this.headers = headers;
    }

    void add(OpenWatch watch, boolean wantsNotifications) {
        live.add(watch);
        unsettled.add(watch);
        if (wantsNotifications) {
            notified.add(watch);
        }
    }

    void remove(OpenWatch watch) {
        live.remove(watch);
        unsettled.remove(watch);
        notified.remove(watch);
        due.remove(watch);
        requestCount = hasWatches() ? requestCount : 0;
    }

    boolean hasWatches() {
        return !live.isEmpty();
    }

    void onLagging(OpenWatch watch) {
        unsettled.add(watch);
    }

    /** As in etcd, a stream without watches gets no response. */
    void onRequest(long applied) {
        if (hasWatches()) {
            requestCount++;
            requestedRevision = applied;
        }
    }

    boolean isAwaited() {
        return requestCount > 0;
    }

    /** Marks the watches that have asked for notifications and had no event lately. Returns whether there are any. */
    boolean onDue() {
        for (OpenWatch watch : notified) {
            if (watch.isQuiet) {
                due.add(watch);
            }
            watch.isQuiet = true;
        }
        return !due.isEmpty();
    }

    /** Takes one step, and returns false if there was none to take. No round may be in progress. */
    boolean sendNext(long cursor) {
        if (!due.isEmpty()) {
            OpenWatch watch = due.iterator().next();
            due.remove(watch);
            if (isAt(watch, cursor)) {
                stream.call.send(watch.response(headers.at(cursor)).build());
            }
            return true;
        }
        if (requestCount == 0 || cursor < requestedRevision || !areAllAt(cursor)) {
            return false;
        }
        requestCount--;
        stream.call.send(WatchResponse.newBuilder()
                .setHeader(headers.at(cursor))
                .setWatchId(WatchStream.NO_WATCH)
                .build());
        return true;
    }

    private boolean areAllAt(long cursor) {
        for (Iterator<OpenWatch> watches = unsettled.iterator(); watches.hasNext(); watches.remove()) {
            if (!isAt(watches.next(), cursor)) {
                return false;
            }
        }
        return true;
    }

    /** A client resumes after the reported revision, so it must not be told one before its watch's start. */
    private static boolean isAt(OpenWatch watch, long cursor) {
        return watch.state == OpenWatch.State.CURRENT && watch.sentUpTo <= cursor;
    }
}
