package io.tenure.sim.world;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.op;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.range;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.DeleteRangeResponse;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.Store;
import io.tenure.security.Identity;
import io.tenure.sim.invariants.Violation;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Fills a range and a lease with more keys than one entry may delete, and ends them. No reader may see a part of the
 * range, and a deletion or revocation must respond only when the last key is gone.
 */
final class SimEtcdBulk {
    private static final String RANGE = "b/range/";
    private static final String RANGE_END = "b/range0";
    private static final String LEASED = "b/lease/";
    private static final long LEASE = 21;

    /** Their names exceed what one transaction of a simulated node may delete. */
    private static final int RANGE_KEYS = 36;

    private static final int LEASED_KEYS = 20;

    private final World world;
    private final SimEtcdClients clients;
    private final RandomGenerator random;

    SimEtcdBulk(World world, SimEtcdClients clients, RandomGenerator random) {
        this.world = world;
        this.clients = clients;
        this.random = random;
    }

    void begin() {
        clients.repeat(1_500, port -> {
            if (countAt(world.committed().lastIndex()) == 0 || random.nextInt(4) == 0) {
                fill(port, RANGE, RANGE_KEYS, 0);
            } else {
                deleteRange(port);
                probe(8, this::count);
            }
        });
        clients.repeat(1_500, this::useLease);
    }

    private static String key(String prefix, int number) {
        return prefix + (100 + number) + "x".repeat(50);
    }

    private Store model() {
        return world.committed().model().etcd();
    }

    private long countAt(long revision) {
        return model().keysAt(revision).subMap(bytes(RANGE), bytes(RANGE_END)).size();
    }

    private void fill(SimEtcdPort port, String prefix, int count, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, count)
                .forEach(i -> txn.addSuccess(op(put(key(prefix, i), "").setLease(lease))));
        clients.send(port, EtcdMethod.TXN, txn.build(), reply -> {
            if (!reply.isError() && lease == 0) {
                long found = countAt(EtcdReply.revisionOf(reply.response()) - 1);
                check(found % RANGE_KEYS == 0, "a write has entered the range while it had " + found + " keys");
            }
        });
    }

    /** Acts a few times in quick succession, so that some of it falls between two parts. */
    private void probe(int times, Consumer<SimEtcdPort> action) {
        for (int i = 0; i < times; i++) {
            world.timeline().in(random.nextLong(60_000_000), () -> {
                SimEtcdPort port = clients.anyPort();
                if (port != null && !clients.isFinished()) {
                    action.accept(port);
                }
            });
        }
    }

    private void deleteRange(SimEtcdPort port) {
        port.call(Identity.PLAINTEXT, EtcdMethod.DELETE_RANGE, delete(RANGE, RANGE_END), reply -> {
            if (reply.response() instanceof DeleteRangeResponse done) {
                long revision = done.getHeader().getRevision();
                check(countAt(revision) == 0, "the range has keys at " + revision + ", after its deletion");
                check(done.getDeleted() % RANGE_KEYS == 0, "a deletion has counted " + done.getDeleted() + " keys");
                if (done.getDeleted() > 0 && countAt(revision - 1) < RANGE_KEYS) {
                    world.checker().etcd().count("ranges deleted in parts");
                }
            }
        });
    }

    private void count(SimEtcdPort port) {
        Message count = range(RANGE, RANGE_END)
                .setCountOnly(true)
                .setSerializable(random.nextBoolean())
                .setRevision(
                        random.nextInt(3) == 0
                                ? Math.max(0, world.checker().etcd().known())
                                : 0)
                .build();
        clients.send(port, EtcdMethod.RANGE, count, reply -> {
            if (reply.response() instanceof RangeResponse found) {
                check(found.getCount() % RANGE_KEYS == 0, "a reader has counted " + found.getCount() + " keys");
            }
        });
    }

    private void useLease(SimEtcdPort port) {
        if (model().keysOfLease(LEASE, world.committed().lastIndex()).isEmpty()) {
            clients.send(port, EtcdMethod.LEASE_GRANT, grant(LEASE, 2).build(), reply -> {
                if (port.isListening() && !clients.isFinished()) {
                    fill(port, LEASED, LEASED_KEYS, LEASE);
                }
            });
        } else if (random.nextInt(3) > 0) {
            revoke(port);
            probe(6, this::touchLease);
        }
    }

    private void revoke(SimEtcdPort port) {
        long known = world.checker().etcd().known();
        port.call(Identity.PLAINTEXT, EtcdMethod.LEASE_REVOKE, lease(LEASE), reply -> {
            if (!reply.isError()) {
                long revision = EtcdReply.revisionOf(reply.response());
                check(
                        LongStream.rangeClosed(known, revision)
                                .anyMatch(index -> !world.committed()
                                        .model()
                                        .at(LeaseKeys.of(LEASE), index)
                                        .hasValue()),
                        "a revocation has responded at " + revision + ", before the last key was gone");
            }
        });
    }

    private void touchLease(SimEtcdPort port) {
        String last = key(LEASED, LEASED_KEYS - 1);
        switch (random.nextInt(3)) {
            case 0 ->
                clients.send(port, EtcdMethod.LEASE_KEEP_ALIVE, lease(LEASE).build(), reply -> {});
            case 1 ->
                clients.send(
                        port,
                        EtcdMethod.PUT,
                        put(LEASED, "late").setLease(LEASE).build(),
                        reply -> {});
            default ->
                port.sendNative(
                        Identity.PLAINTEXT,
                        KeyStep.newBuilder()
                                .setKind(StepKind.APPEND)
                                .setKey(bytes(last))
                                .setValue(bytes("+")));
        }
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("DeletionIsWhole", otherwise);
        }
    }
}
