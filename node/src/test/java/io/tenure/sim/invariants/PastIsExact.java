package io.tenure.sim.invariants;

import io.tenure.gateway.GatewayClient;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ChangesReply;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.PastScanReply;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.replica.history.HistoryStage;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.Timeline;
import io.tenure.sim.world.World;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Sends random reads of past revisions, each page to any node. A response must match the committed log exactly, or be a
 * refusal.
 */
public final class PastIsExact {
    private static final long MILLI = 1_000_000;
    private static final long SLICE_BYTES = 500;
    private static final int PAGES_MAX = 3;
    private static final long ENTRIES_LISTED_MAX = 50;

    /** How many responses had a result that was checked, and how many reported a gap in the history. */
    public record Tally(long right, long refused) {
        public Tally plus(Tally other) {
            return new Tally(right + other.right, refused + other.refused);
        }

        @Override
        public String toString() {
            return right + " past reads right (" + refused + " refused)";
        }
    }

    private final World world;
    private final RandomGenerator random;
    /** The last committed index at some times, in milliseconds. */
    private final NavigableMap<Long, Long> committedAt = new TreeMap<>();

    private long right;
    private long refused;

    public PastIsExact(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /**
     * Returns history resources with an exact wall clock, and with so little memory that a read loads only a few keys
     * at a time.
     */
    public static HistoryStage.Resources resources(Timeline timeline) {
        return new HistoryStage.Resources(() -> Instant.EPOCH.plusNanos(timeline.now()), SLICE_BYTES, bytes -> {});
    }

    public Tally tally() {
        return new Tally(right, refused);
    }

    public void begin() {
        world.timeline().in(random.nextLong(1500 * MILLI), this::read);
    }

    private void read() {
        if (!world.isInFaultPhase()) {
            return;
        }
        begin();
        long last = world.committed().lastIndex();
        long nowMillis = world.now() / MILLI;
        committedAt.put(nowMillis, last);
        long revision = random.nextInt(3) == 0 ? last + random.nextInt(3) : random.nextLong(last + 1);
        HistoryRequest.Builder request = HistoryRequest.newBuilder();
        switch (random.nextInt(4)) {
            case 0 -> request.setTimeMillis(random.nextLong(nowMillis + 1));
            case 1 ->
                request.setChanges(ChangesRequest.newBuilder()
                        .setAfterRevision(Math.max(0, revision - ENTRIES_LISTED_MAX))
                        .setUntilRevision(revision)
                        .setLimit(Limits.KEYS_A_REQUEST_MAX));
            default ->
                request.setScan(PastScanRequest.newBuilder()
                        .setRevision(revision)
                        .setLimit(1 + random.nextInt(8))
                        .setReverse(random.nextBoolean()));
        }
        send(request.build(), PAGES_MAX);
    }

    private void send(HistoryRequest request, int pagesLeft) {
        SimProcess process = world.process(world.anyInService(random));
        if (process != null && process.isServing() && pagesLeft > 0) {
            process.gatewayThread().submit(() -> {
                GatewayClient client = process.gateway()
                        .connect(
                                new Caller(Caller.Port.CLIENT, "past", Identity.UNSECURED),
                                reply -> check(request, reply.getHistory(), pagesLeft));
                process.gateway()
                        .onRequest(
                                client,
                                ClientRequest.newBuilder().setHistory(request).build());
            });
        }
    }

    private void check(HistoryRequest request, HistoryReply reply, int pagesLeft) {
        if (reply.hasGap()) {
            refused++;
        }
        if (reply.hasScan() || reply.hasChanges() || reply.hasMoment()) {
            boolean isCommitted = Math.max(
                            request.getScan().getRevision(),
                            request.getChanges().getUntilRevision())
                    <= world.committed().lastIndex();
            boolean isRight = switch (request.getQueryCase()) {
                case SCAN -> isRight(request.getScan(), reply.getScan());
                case CHANGES -> isRight(request.getChanges(), reply.getChanges());
                default -> isRight(request.getTimeMillis(), reply.getMoment().getRevision());
            };
            if (!isCommitted || !isRight) {
                throw new Violation("PastIsExact", request + " got " + reply);
            }
            right++;
        }
        if (reply.getScan().hasRest()) {
            send(
                    request.toBuilder()
                            .setScan(request.getScan().toBuilder()
                                    .setSpan(reply.getScan().getRest()))
                            .build(),
                    pagesLeft - 1);
        }
    }

    private boolean isRight(PastScanRequest request, PastScanReply page) {
        KeyModel model = world.committed().model();
        List<KeyState> expected = new ArrayList<>(ExpectedReads.scan(model, request.getSpan(), request.getRevision()));
        if (page.hasRest()) {
            expected.removeAll(ExpectedReads.scan(model, page.getRest(), request.getRevision()));
        }
        if (request.getReverse()) {
            Collections.reverse(expected);
        }
        return ExpectedReads.comparable(page.getKeysList()).equals(expected);
    }

    private boolean isRight(ChangesRequest request, ChangesReply page) {
        long after = page.hasNext() ? page.getNext().getUntilRevision() : request.getAfterRevision();
        List<KeyState> listed = new ArrayList<>();
        for (PastChange change : page.getChangesList()) {
            KeyVersion.Builder version = KeyVersion.newBuilder().setRevision(change.getRevision());
            if (change.getKind() != PastChange.Kind.TTL_CHANGED && change.getRevision() > after) {
                listed.add(
                        0,
                        KeyState.newBuilder()
                                .setKey(change.getKey())
                                .setVersion(
                                        change.getKind() == PastChange.Kind.WRITTEN
                                                ? version.setValue(change.getValue())
                                                : version)
                                .build());
            }
        }
        // After a power failure, a node may not know that a deletion was an expiry.
        return listed.equals(
                ExpectedReads.changes(world.committed().model(), request.getSpan(), after, request.getUntilRevision())
                        .stream()
                        .map(change -> change.toBuilder().clearExpired().build())
                        .toList());
    }

    /** Checks that the revision for a point in time includes no later write. */
    private boolean isRight(long timeMillis, long revision) {
        Map.Entry<Long, Long> later = committedAt.higherEntry(timeMillis);
        return revision <= (later == null ? world.committed().lastIndex() : later.getValue());
    }
}
