package io.tenure.sim.world;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.LockResponse;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.Store;
import io.tenure.security.Identity;
import io.tenure.sim.invariants.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Clients of the Lock service, each with a lease that outlasts the run. They cancel calls, repeat them at other nodes,
 * and give up. A winner must have the oldest key, and keep it until it lets go. A call that gives up must leave no key.
 */
final class SimEtcdLocks {
    private static final long MILLI = 1_000_000;
    private static final String NAME = "d/lock";
    private static final int CONTENDERS_MAX = 4;

    private final World world;
    private final SimEtcdClients clients;
    private final RandomGenerator random;
    private final List<Contender> contenders = new ArrayList<>();
    private long lastLease = 1_000;

    SimEtcdLocks(World world, SimEtcdClients clients, RandomGenerator random) {
        this.world = world;
        this.clients = clients;
        this.random = random;
    }

    void begin() {
        clients.repeat(300, port -> {
            if (presentCount() < CONTENDERS_MAX) {
                Contender next = new Contender(++lastLease);
                port.call(Identity.PLAINTEXT, EtcdMethod.LEASE_GRANT, grant(next.id, 600), reply -> {
                    if (!reply.isError() && !clients.isFinished()) {
                        contenders.add(next);
                        next.lock(port);
                    }
                });
            }
        });
    }

    boolean haveAllLeft() {
        return presentCount() == 0;
    }

    /** A contender that has left is looked at again, because its write may still be on its way. */
    private long presentCount() {
        return contenders.stream().filter(contender -> !contender.hasLeft()).count();
    }

    private boolean canCleanUp(SimEtcdPort port) {
        return port.isListening()
                && !port.hasLostOutcome()
                && !world.committed().roster().hasRemoved(port.node().id);
    }

    private Store model() {
        return world.committed().model().etcd();
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("LocksAreExclusive", otherwise);
        }
    }

    private final class Contender {
        private final long id;
        private final ByteString key;
        private final List<SimEtcdPort> ports = new ArrayList<>();
        private int openCount;
        private boolean hasWon;
        private boolean isRevoking;

        Contender(long id) {
            this.id = id;
            key = bytes(NAME + "/" + Long.toHexString(id));
        }

        void lock(SimEtcdPort port) {
            lock(port, random.nextBoolean() ? 30 : 2_000);
        }

        private void lock(SimEtcdPort port, long patienceMillisMax) {
            if (port == null || !port.isListening() || isRevoking) {
                return;
            }
            ports.add(port);
            openCount++;
            LockRequest.Builder lock =
                    LockRequest.newBuilder().setName(bytes(NAME)).setLease(id);
            SimEtcdCall call = port.call(Identity.PLAINTEXT, EtcdMethod.LOCK, lock, this::onReply);
            long patienceNanos = random.nextLong(patienceMillisMax * MILLI);
            world.timeline().in(patienceNanos, call::cancel);
            if (random.nextInt(3) == 0) {
                // The node may learn of a cancellation only after the client has repeated its call.
                world.timeline().in(random.nextLong(patienceNanos + 1), () -> lock(clients.anyPort()));
            }
        }

        private void onReply(EtcdReply reply) {
            openCount--;
            if (reply.response() instanceof LockResponse won && !hasWon && !isRevoking) {
                hasWon = true;
                long revision = won.getHeader().getRevision();
                Kv first = model().keysAt(revision).values().stream()
                        .filter(kv -> kv.getKey().startsWith(bytes(NAME)))
                        .min(Comparator.comparingLong(Kv::getCreateRevision))
                        .orElse(Kv.getDefaultInstance());
                check(first.getKey().equals(key), "lease " + id + " wins at " + revision + " behind " + first);
                if (random.nextBoolean()) {
                    lock(clients.anyPort(), 3); // A repetition that was on its way.
                }
                world.timeline().in(random.nextLong(300 * MILLI), () -> release(first.getCreateRevision()));
            } else if (reply.isError()) {
                world.checker().etcd().count("abandoned locks");
            }
        }

        private void release(long createdAt) {
            Kv held = model().find(key, world.committed().lastIndex());
            check(held != null && held.getCreateRevision() == createdAt, "lease " + id + " has lost its lock");
            world.checker().etcd().count("locks");
            revoke();
        }

        private void revoke() {
            isRevoking = true;
            SimEtcdPort port = clients.anyPort();
            if (model().leaseSeconds(id, world.committed().lastIndex()) > 0) {
                if (port != null) {
                    port.call(Identity.PLAINTEXT, EtcdMethod.LEASE_REVOKE, lease(id), reply -> {});
                }
                world.timeline().in(500 * MILLI, this::revoke);
            }
        }

        /** A client must revoke its lease if its node cannot clean up, or if a repeated call may have won. */
        boolean hasLeft() {
            if (openCount > 0 || (hasWon && !isRevoking)) {
                return false;
            }
            boolean hasKey = model().find(key, world.committed().lastIndex()) != null;
            if (!isRevoking && (ports.size() != 1 || !canCleanUp(ports.get(0)))) {
                revoke();
            }
            return !hasKey;
        }
    }
}
