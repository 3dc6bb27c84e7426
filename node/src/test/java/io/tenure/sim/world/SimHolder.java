package io.tenure.sim.world;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.ConnectionPolicy;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.sim.invariants.Violation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The part of a {@link SimClient} that competes for locks, and renews them with several requests in flight. At random,
 * it pauses for about a TTL, releases its lock, or dies.
 */
public final class SimHolder {
    private static final long MILLI = 1_000_000;
    private static final List<ByteString> KEYS = List.of(SimTransactions.text("h0"), SimTransactions.text("h 1"));
    private static final int TTL_MILLIS_MAX = 1500;

    private final World world;
    private final SimClient client;
    private final RandomGenerator random;
    private final int ttlMillis;
    private ByteString key;
    /** The revision of the lock that it believes to hold, or 0. */
    private long revision;

    /** The highest index of its own changes. */
    private long confirmedIndex;

    private int inFlight;
    private boolean finished;

    SimHolder(World world, SimClient client) {
        this.world = world;
        this.client = client;
        random = new SplittableRandom(37 * world.scenario().seed + client.id());
        ttlMillis = random.nextInt((int) Limits.KEPT_MILLIS_MIN, TTL_MILLIS_MAX);
    }

    /** Starts the random workload. */
    public void begin() {
        if (finished) {
            return;
        }
        long pauseMillis = 1L + random.nextInt(ttlMillis / 2);
        if (revision == 0 && inFlight == 0) {
            claim();
        } else if (revision != 0 && inFlight < 3) {
            switch (random.nextInt(24)) {
                case 0, 1 -> pauseMillis = ttlMillis / 2L + random.nextInt(ttlMillis);
                case 2 -> revision = 0;
                case 3 -> release();
                default -> renew();
            }
        }
        world.timeline().in(pauseMillis * MILLI, this::begin);
    }

    void finish() {
        finished = true;
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    private void claim() {
        key = KEYS.get(random.nextInt(KEYS.size()));
        KeyStep.Builder set = KeyStep.newBuilder()
                .setKind(StepKind.SET)
                .setKey(key)
                .setMillisFromNow(ttlMillis)
                .addConditions(KeyCondition.newBuilder().setKey(key).setPresent(false));
        send(set, (reply, index) -> revision = reply.getChanged() ? index : 0);
    }

    /** Returns the step with which a holder renews its key. */
    public static KeyStep.Builder renewal(ByteString key, long revision, long ttlMillis) {
        return guarded(StepKind.EXPIRE, key, revision)
                .setMillisFromNow(ttlMillis)
                .setKeeps(true);
    }

    private static KeyStep.Builder guarded(StepKind kind, ByteString key, long revision) {
        return KeyStep.newBuilder()
                .setKind(kind)
                .setKey(key)
                .addConditions(KeyCondition.newBuilder().setKey(key).setRevision(revision));
    }

    private void renew() {
        ByteString renewedKey = key;
        long renewedRevision = revision;
        long knownIndex = client.setup().policy() == ConnectionPolicy.FORWARDER ? 0 : confirmedIndex;
        double untilMillis = world.checker().expiry().fastestMillis() + ttlMillis;
        send(renewal(key, revision, ttlMillis), (reply, index) -> {
            if (reply.getStepsCount() == 1 && reply.getSteps(0).getSkipped()) {
                revision = revision == renewedRevision ? 0 : revision;
            } else if (reply.getStepsCount() == 1 || reply.getChanged()) {
                if (index < knownIndex) {
                    throw new Violation("KeptKeys", "a holder of index " + knownIndex + " gets index " + index);
                }
                world.checker().expiry().onRenewed(renewedKey, renewedRevision, untilMillis);
            }
        });
    }

    private void release() {
        send(guarded(StepKind.DELETE, key, revision), (reply, index) -> {});
        revision = 0;
    }

    private void send(KeyStep.Builder step, BiConsumer<TransactionReply, Long> onReply) {
        TransactionRequest request =
                TransactionRequest.newBuilder().addSteps(step).build();
        inFlight++;
        long deadlineNanos = client.now() + ttlMillis * MILLI;
        client.onResult(
                step.getKeeps()
                        ? client.logic().renew(client.now(), request, deadlineNanos, null)
                        : client.logic().transact(client.now(), request, null, deadlineNanos, null),
                result -> {
                    inFlight--;
                    world.trace()
                            .addIfKept(
                                    client.now(),
                                    () -> ("holder " + client.id() + ": " + request + " -> " + result)
                                            .replaceAll("\\s+", " "));
                    if (result instanceof Result.Evaluated evaluated) {
                        confirmedIndex =
                                Math.max(confirmedIndex, evaluated.reply().getChanged() ? evaluated.index() : 0);
                        onReply.accept(evaluated.reply(), evaluated.index());
                    }
                });
        client.act();
    }

    /** Requires that all locks leave a healthy cluster, once their holders have finished. */
    static void awaitAllGone(World world) {
        BooleanSupplier areGone = () -> KEYS.stream()
                .noneMatch(key -> world.committed()
                        .model()
                        .at(key, world.committed().lastIndex())
                        .hasValue());
        // One change of the leader, the grace and the slowest clock each add to the TTL.
        if (!world.runUntil(areGone, 4L * TTL_MILLIS_MAX * MILLI)) {
            throw new Violation("KeysExpire", "the lock of a dead holder is still there");
        }
    }
}
