package io.tenure.api.etcd.state;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.client.logic.value.Result;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.raft.Member;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes reads wait until this node's memory is new enough. A barrier is a linearizable count of keys, whose index
 * covers every finished write to them. The reads of one pass of the loop share one, and several may be in flight.
 */
public final class Barriers {
    /** The port itself, which sends barriers and the requests for hidden keys. */
    public static final Caller PORT = new Caller(Caller.Port.FORWARDER, "etcd", Identity.ROOT);

    /** A canceled call waits on, so the limits on calls do not bound this number. */
    private static final int WAITERS_MAX = 100_000;

    private static final byte[] ALL_KEYS = {};

    private final LocalNode node;
    private final AppliedWaits waits;
    private final Headers headers;

    /** The waiters of the barriers that have not begun, by the prefix that those cover. */
    private final Map<byte[], List<Waiter>> next = new TreeMap<>(Arrays::compareUnsigned);

    private final Map<byte[], List<Waiter>> nextByQuorum = new TreeMap<>(Arrays::compareUnsigned);
    private int waiterCount;

    public Barriers(LocalNode node, AppliedWaits waits, Headers headers) {
        this.node = node;
        this.waits = waits;
        this.headers = headers;
    }

    /** Waits for every finished write, also those of hidden keys. */
    public void awaitAll(Waiter waiter) {
        join(next, ALL_KEYS, waiter);
    }

    /** Waits for every finished write under the prefix of a read lease that covers the range, or else for all. */
    public void awaitAround(KeyInterval range, Waiter waiter) {
        Member self = node.cluster().members().current().member(node.cluster().nodeId());
        if (self != null && self.holdsReadLease()) {
            for (byte[] prefix : self.readLeasePrefixes().list()) {
                if (KeyPrefixes.of(List.of(prefix)).coversRange(range.start(), range.end())) {
                    join(next, prefix, waiter);
                    return;
                }
            }
        }
        awaitAll(waiter);
    }

    /** Waits only for what this port has reported, so that its clients read their own writes. */
    public void awaitReported(Waiter waiter) {
        if (isFull()) {
            waiter.onFailure(EtcdException.tooManyRequests());
        } else {
            waits.await(headers.reported(), waiter);
        }
    }

    /**
     * Returns a waiter that takes a step at an applied index below {@code revision} only if no node can have reported
     * that revision yet. A read lease knows only of writes, so the proof needs a majority.
     */
    public Waiter unlessFuture(long revision, Function<LongConsumer, Waiter> then, LongConsumer step) {
        return then.apply(applied -> {
            if (revision <= applied) {
                step.accept(applied);
            } else {
                join(nextByQuorum, ALL_KEYS, then.apply(step));
            }
        });
    }

    /** Takes a step at the first applied index, from {@code now} on, at which no deletion holds back these keys. */
    public void afterDeletion(
            long now, Supplier<Stream<KeyInterval>> keys, Function<LongConsumer, Waiter> then, LongConsumer step) {
        if (new View(node.store(), now).holdsBack(keys)) {
            waits.await(now + 1, then.apply(later -> afterDeletion(later, keys, then, step)));
        } else {
            step.accept(now);
        }
    }

    private boolean isFull() {
        return waiterCount + waits.size() >= WAITERS_MAX;
    }

    private void join(Map<byte[], List<Waiter>> barriers, byte[] prefix, Waiter waiter) {
        if (isFull()) {
            waiter.onFailure(EtcdException.tooManyRequests());
            return;
        }
        if (next.isEmpty() && nextByQuorum.isEmpty()) {
            node.afterPass(this::begin);
        }
        barriers.computeIfAbsent(prefix, _ -> new ArrayList<>()).add(waiter);
        waiterCount++;
    }

    private void begin() {
        next.forEach((prefix, waiters) -> send(prefix, ReadMode.FOLLOWER, waiters));
        nextByQuorum.forEach((prefix, waiters) -> send(prefix, ReadMode.QUORUM, waiters));
        // A later read must not join these, because it may follow a write that they do not cover.
        next.clear();
        nextByQuorum.clear();
    }

    private void send(byte[] prefix, ReadMode mode, List<Waiter> waiters) {
        ScanRequest.Builder count = ScanRequest.newBuilder().setMode(mode).setBarrier(true);
        if (prefix.length > 0) {
            count.setSpan(RequestedKeys.spanOf(KeyInterval.ofPrefix(prefix)));
        }
        long reported = headers.reported();
        node.readSpan(PORT, ClientRequest.newBuilder().setScan(count).build(), LocalNode.TIMEOUT_MILLIS, result -> {
            waiterCount -= waiters.size();
            for (Waiter waiter : waiters) {
                if (result instanceof Result.RangeRead read) {
                    waits.await(Math.max(read.reply().getIndex(), reported), waiter);
                } else {
                    waiter.onFailure(EtcdException.timedOut());
                }
            }
        });
    }
}
