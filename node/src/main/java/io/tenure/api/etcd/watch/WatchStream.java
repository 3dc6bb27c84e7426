package io.tenure.api.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.exchange.ClientStream;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.View;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * One Watch call: its requests, its watches that lag, and its progress. It does all of this in turns that
 * {@link WatchRounds} gives it between two rounds, and only while the client reads.
 */
public final class WatchStream extends ClientStream implements Waiter {
    static final int WATCHES_MAX = 100_000;

    /** The ID in a response that concerns no single watch. */
    static final long NO_WATCH = -1;

    private static final int MANY_WATCHES = 1_000;
    private static final ByteString SMALLEST_KEY = ByteString.copyFrom(new byte[1]);

    private final LocalNode node;
    private final Rights rights;
    private final WatchRounds shared;
    private final WatchHistory history;
    private final Barriers barriers;
    private final Headers headers;

    /** As in etcd, the ID of a compacted watch stays in use until the client cancels it. */
    private final Map<Long, OpenWatch> watches = new LinkedHashMap<>();

    private final Set<OpenWatch> lagging = new LinkedHashSet<>();
    private final Set<OpenWatch> compacted = new LinkedHashSet<>();
    private final WatchProgress progress;

    /** The request to serve next. The input is paused while it cannot be served. */
    private WatchRequest request;

    /** The applied index once the request has waited for all that the port had reported, and until then -1. */
    private long requestRevision;

    private WatchReplay unfinished;
    private long nextId;

    public WatchStream(
            Call call,
            Set<ClientStream> open,
            LocalNode node,
            Rights rights,
            WatchRounds shared,
            Barriers barriers,
            Headers headers) {
        super(call, open);
        this.node = node;
        this.rights = rights;
        this.shared = shared;
        history = shared.history();
        this.barriers = barriers;
        this.headers = headers;
        progress = new WatchProgress(this, headers);
    }

    /** Whether a response may be sent now. */
    boolean isReady() {
        return unfinished == null && !isOver() && call.isWritable();
    }

    @Override
    public void onRequest(Message message) {
        request = (WatchRequest) message;
        requestRevision = -1;
        if (request.hasCreateRequest() && !rights.allow(call.caller(), needsOf(request.getCreateRequest()))) {
            rights.catchUp(this);
        } else {
            // A client may start a watch "now" after a write that this node has not applied yet.
            barriers.awaitReported(this);
        }
        setPaused(request != null);
    }

    @Override
    public void onApplied(long revision) {
        requestRevision = revision;
        if (request != null && !request.hasCancelRequest()) {
            serveRequest();
        }
        proceed();
    }

    @Override
    public void onFailure(EtcdException failure) {
        fail(EtcdException.timedOut());
    }

    @Override
    protected void proceed() {
        if (!isOver()) {
            shared.wake(this);
        }
    }

    /** Returns whether there was a request that could be served. */
    private boolean serveRequest() {
        // A watch gets the events of finished writes before it is canceled.
        if (request == null
                || requestRevision < 0
                || !isReady()
                || (request.hasCancelRequest() && shared.cursor() < requestRevision)) {
            return false;
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest(), requestRevision);
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> progress.onRequest(requestRevision);
            case REQUESTUNION_NOT_SET -> {}
        }
        request = null;

        setPaused(false);
        return true;
    }

    private void create(WatchCreateRequest create, long applied) {
        ByteString key = keyOf(create);
        KeyInterval keys = RequestedKeys.of(key, create.getRangeEnd());
        String refusal = refusal(key, create);
        if (refusal != null || !tryHoldWatch(keys)) {
            call.send(WatchResponse.newBuilder()
                    .setHeader(headers.at(applied))
                    .setWatchId(NO_WATCH)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason(
                            refusal != null ? refusal : "etcdserver: this node has no memory for another watch")
                    .build());
            return;
        }
        long start = create.getStartRevision();
        long id = create.getWatchId() != 0 ? create.getWatchId() : freeId();
        OpenWatch watch = new OpenWatch(this, id, keys, create, start > 0 ? start - 1 : applied);
        watches.put(id, watch);
        progress.add(watch, create.getProgressNotify());
        call.send(watch.response(headers.at(applied)).setCreated(true).build());
        if (start > 0 && start < compactedRevision()) {
            onCompacted(watch);
        } else {
            onLagging(watch);
        }
    }

    private static ByteString keyOf(WatchCreateRequest create) {
        return create.getKey().isEmpty() ? SMALLEST_KEY : create.getKey();
    }

    private static Needs needsOf(WatchCreateRequest create) {
        return Rights.toRead(keyOf(create), create.getRangeEnd());
    }

    private String refusal(ByteString key, WatchCreateRequest create) {
        ByteString end = create.getRangeEnd();
        if (create.getStartRevision() < 0) {
            return EtcdException.compacted().getMessage();
        } else if (!rights.check(call.caller(), EtcdMethod.WATCH, needsOf(create))) {
            return "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
        } else if (!end.isEmpty()
                && !RequestedKeys.isUnbounded(end)
                && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0) {
            return "mvcc: watcher range is empty";
        } else if (create.getWatchId() != 0 && watches.containsKey(create.getWatchId())) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        }
        return watches.size() < WATCHES_MAX
                ? null
                : "etcdserver: a stream can have at most " + WATCHES_MAX + " watches";
    }

    /** A stream with many watches leaves memory for its requests, because it would lose all its watches without. */
    private boolean tryHoldWatch(KeyInterval keys) {
        long spareBytes = watches.size() < MANY_WATCHES ? 0 : Call.MESSAGE_BYTES_MAX;
        boolean isHeld = call.tryHold(OpenWatch.bytesFor(keys) + spareBytes);
        call.release(isHeld ? spareBytes : 0);
        return isHeld;
    }

    private long freeId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private long compactedRevision() {
        return View.revisionOf(node.store().find(HiddenKeys.COMPACTED.toByteArray()));
    }

    private void cancel(long id) {
        OpenWatch watch = watches.remove(id);
        if (watch != null) {
            end(watch);
            call.release(OpenWatch.bytesFor(watch.keys));
            call.send(watch.response(headers.newest()).setCanceled(true).build());
        }
    }

    private void end(OpenWatch watch) {
        watch.state = OpenWatch.State.ENDED;
        shared.leave(watch);
        history.forget(watch);
        lagging.remove(watch);
        compacted.remove(watch);
        progress.remove(watch);
    }

    void onLagging(OpenWatch watch) {
        watch.state = OpenWatch.State.LAGGING;
        lagging.add(watch);
        progress.onLagging(watch);
        proceed();
    }

    void onCompacted(OpenWatch watch) {
        watch.state = OpenWatch.State.ENDED;
        history.forget(watch);
        compacted.add(watch);
        proceed();
    }

    @Override
    public void onProgressDue() {
        if (progress.onDue()) {
            proceed();
        }
    }

    /** Sends what is due, and asks for another turn if the budget is too small. */
    void takeTurn(TurnBudget budget) {
        if (node.store().appliedIndex() < 0 || node.store().versions().base() == Long.MAX_VALUE) {
            fail(EtcdException.behind());
            return;
        }
        boolean hasMore = true;
        while (hasMore && !budget.isSpent() && !isOver() && call.isWritable()) {
            hasMore = sendNext(budget);
            hasMore |= serveRequest();
        }
        if (isOver() || !call.isWritable()) {
            return;
        }
        if (hasMore) {
            proceed();
        } else if (call.isJson() && hasInputEnded() && request == null && !progress.hasWatches()) {
            // A client of JSON can add no watch, and some would ignore the cancellation and wait forever.
            finish();
        } else if (progress.isAwaited() || request != null) {
            shared.wakeAfterRound(this);
        }
    }

    /** Takes one step, and returns false if there was none to take. */
    private boolean sendNext(TurnBudget budget) {
        budget.spendItem(0);
        if (unfinished != null) {
            sendPart(budget);
        } else if (!compacted.isEmpty()) {
            sendCompacted(compacted.iterator().next());
        } else if (!lagging.isEmpty()) {
            OpenWatch watch = lagging.iterator().next();
            lagging.remove(watch);
            catchUp(watch, budget);
        } else {
            return progress.sendNext(shared.cursor());
        }
        return true;
    }

    private void sendCompacted(OpenWatch watch) {
        long mark = compactedRevision();
        long base = node.store().versions().baseOfValues();
        long oldestStart = watch.sentUpTo < base ? base + 1 : mark;
        if (watch.sentUpTo + 1 >= mark && node.store().versions().hasPushedOut(watch.sentUpTo)) {
            node.onRingTooSmall();
        }
        end(watch);
        // As in etcd, the header has no revision, so no client can take it for progress.
        call.send(watch.response(headers.at(0))
                .setCanceled(true)
                .setCompactRevision(Math.max(mark, oldestStart))
                .build());
    }

    private void catchUp(OpenWatch watch, TurnBudget budget) {
        long cursor = shared.cursor();
        OldChanges.Page page = history.pageOf(watch);
        Versions changes = page == null ? node.store().versions() : page.changes();
        WatchReplay replay = new WatchReplay(changes, page != null, headers, watch);
        if (watch.sentUpTo < cursor && isUnchangedKey(watch)) {
            watch.sentUpTo = cursor;
        }
        long last = page == null ? cursor : Math.min(cursor, page.lastRevision());
        if (watch.sentUpTo < last && !replay.begin(last, budget)) {
            if (history.pageOf(watch) == null) {
                history.await(watch);
            } else {
                onCompacted(watch);
            }
        } else if (replay.isUnfinished()) {
            unfinished = replay;
        } else if (watch.sentUpTo >= cursor) {
            shared.join(watch);
        } else {
            lagging.add(watch);
        }
    }

    /** Whether the watch has one key whose revision shows no later change, or no key at all. That needs no search. */
    private boolean isUnchangedKey(OpenWatch watch) {
        byte[] record = watch.keys.isOneKey() ? node.store().findStamped(watch.keys.start()) : null;
        return history.canFollow(watch)
                && (watch.keys.isEmpty() || (record != null && KeyValue.revision(record) <= watch.sentUpTo));
    }

    private void sendPart(TurnBudget budget) {
        try {
            unfinished.sendPart(budget);
        } catch (Versions.GoneException e) {
            fail(EtcdException.overtaken());
            return;
        }
        if (!unfinished.isUnfinished()) {
            lagging.add(unfinished.watch());
            unfinished = null;
        }
    }

    @Override
    protected void onOver() {
        watches.values().forEach(this::end);
        watches.clear();
        shared.forget(this);
        rights.forget(this);
        request = null;
    }

    @Override
    public Needs needs() {
        return visitor -> {
            visitor.needs(Privilege.IDENTITY);
            watches.values().stream()
                    .filter(watch -> !watch.keys.isEmpty())
                    .forEach(watch -> visitor.readsRange(RequestedKeys.spanOf(watch.keys)));
        };
    }

    @Override
    public int watchCount() {
        return watches.size();
    }

    @Override
    public boolean showsKeys() {
        return true;
    }
}
