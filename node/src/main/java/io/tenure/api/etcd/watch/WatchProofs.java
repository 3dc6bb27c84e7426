package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.View;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.storage.entry.KeyValue;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Lets a watch below the ring's base continue if nothing in its range has changed. Clients resume from their last
 * event, which can be hours old.
 */
public final class WatchProofs {
    /** Each may make the node read its log files, and return a page of changes. */
    private static final int IN_FLIGHT_MAX = 32;

    private final LocalNode node;
    private final Set<OpenWatch> waiting = new LinkedHashSet<>();
    private int inFlight;

    public WatchProofs(LocalNode node) {
        this.node = node;
    }

    /** Moves the watch to the present if it has one key whose revision shows no later change, or no key at all. */
    boolean skipUnchangedKey(OpenWatch watch, long present) {
        if (isBeforeRestore(watch)) {
            return false;
        }
        byte[] record = watch.keys.isOneKey() ? new View(node.store(), present).find(watch.keys.start(), false) : null;
        boolean isUnchanged = watch.keys.isEmpty() || (record != null && KeyValue.revision(record) <= watch.sentUpTo);
        if (isUnchanged) {
            watch.sentUpTo = present;
        }
        return isUnchanged;
    }

    /** A restore may have taken a key back to an older value, and no log entry shows that. */
    private boolean isBeforeRestore(OpenWatch watch) {
        return watch.sentUpTo < node.store().restoredAt();
    }

    /** Searches the log files for the watch's next change. The watch's stream hears the result. */
    void begin(OpenWatch watch) {
        watch.state = OpenWatch.State.PROVING;
        waiting.add(watch);
        sendSome();
    }

    void cancel(OpenWatch watch) {
        waiting.remove(watch);
    }

    private void sendSome() {
        while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty()) {
            OpenWatch watch = waiting.iterator().next();
            waiting.remove(watch);
            if (isBeforeRestore(watch)) {
                watch.stream.onCompacted(watch);
            } else {
                send(watch);
            }
        }
    }

    /** It asks for all up to the present, because under load the base has moved on before the reply comes. */
    private void send(OpenWatch watch) {
        io.tenure.protocol.proto.WatchRequest search = io.tenure.protocol.proto.WatchRequest.newBuilder()
                .setSpan(RequestedKeys.spanOf(watch.keys))
                .setAfterIndex(watch.sentUpTo)
                .setUntilIndex(Math.max(node.store().appliedIndex(), watch.sentUpTo + 1))
                .setWaitMillis(Limits.WATCH_WAIT_MILLIS_MAX / 2)
                .build();
        inFlight++;
        ClientRequest request = ClientRequest.newBuilder().setWatch(search).build();
        node.readSpan(watch.stream.call.caller(), request, LocalNode.TIMEOUT_MILLIS, result -> {
            inFlight--;
            if (watch.state == OpenWatch.State.PROVING) {
                onResult(watch, result);
            }
            sendSome();
        });
    }

    private void onResult(OpenWatch watch, Result result) {
        if (!(result instanceof Result.RangeRead read)) {
            if (((Result.Failed) result).failure() == Result.Failure.INVALID) {
                watch.stream.onCompacted(watch);
            } else {
                watch.stream.fail(EtcdException.timedOut());
            }
            return;
        }
        WatchReply found = read.reply().getWatch();
        boolean hasChanged = found.getChangesCount() > 0;
        long unchangedUpTo = hasChanged
                ? found.getChanges(0).getVersion().getRevision() - 1
                : read.reply().getIndex();
        if (found.getCompacted()
                || (hasChanged && unchangedUpTo < node.store().versions().base())) {
            watch.stream.onCompacted(watch);
        } else {
            watch.sentUpTo = Math.max(watch.sentUpTo, unchangedUpTo);
            watch.stream.onLagging(watch);
        }
    }
}
