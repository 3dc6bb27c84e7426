package io.tenure.sim.world;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.sim.invariants.RightsHold;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Two users who share leases, while an administrator changes their rights. {@link RightsHold} checks the results. */
final class SimEtcdUsers {
    private static final Caller ADMINISTRATOR = new Caller(Caller.Port.CLIENT, "administrator", Identity.ROOT);
    private static final List<String> NAMES = List.of("ann", "bob");
    private static final List<Long> LEASES =
            RightsHold.REVOKERS.keySet().stream().sorted().toList();
    private static final List<String> PREFIXES = List.of(RightsHold.PREFIX + "a/", RightsHold.PREFIX + "b/");
    private static final List<List<String>> RIGHTS = List.of(
            PREFIXES,
            PREFIXES,
            PREFIXES.subList(0, 1),
            PREFIXES.subList(0, 1),
            PREFIXES.subList(1, 2),
            PREFIXES.subList(1, 2),
            List.of());

    private final World world;
    private final SimEtcdClients clients;
    private final RandomGenerator random;
    private final RightsHold rights;

    SimEtcdUsers(World world, SimEtcdClients clients, RandomGenerator random) {
        this.world = world;
        this.clients = clients;
        this.random = random;
        rights = world.checker().rights();
    }

    void begin() {
        clients.repeat(200, port -> {
            if (port.access().users().count() < NAMES.size() || random.nextInt(6) == 0) {
                changeRights();
            }
        });
        clients.repeat(120, port -> {
            // Calls that begin together for one lease race between their checks and the leader.
            long lease = anyOf(LEASES);
            IntStream.rangeClosed(0, random.nextInt(3)).forEach(_ -> act(port, anyOf(NAMES), lease));
        });
    }

    private void changeRights() {
        SimProcess leader = world.leader() < 0 ? null : world.process(world.leader());
        if (leader != null && leader.isServing()) {
            UserRecord.Builder record = UserRecord.newBuilder().addReadPrefixes(bytes(PREFIXES.get(0)));
            anyOf(RIGHTS).forEach(prefix -> record.addWritePrefixes(bytes(prefix)));
            UsersRequest.Builder change = UsersRequest.newBuilder()
                    .setName(anyOf(NAMES))
                    .setPut(record)
                    .setBasedOn(leader.gateway().access().users().version());
            new DirectRequest()
                    .deliverAs(
                            ADMINISTRATOR,
                            leader,
                            ClientRequest.newBuilder().setId(1).setUsers(change).build());
        }
    }

    private void act(SimEtcdPort port, String name, long lease) {
        Identity user = identityOf(name);
        String key = anyOf(PREFIXES) + name;
        long known = world.checker().etcd().known();
        long applied = port.store().appliedIndex();
        boolean exists = world.committed().model().etcd().leaseSeconds(lease, known) > 0;
        switch (exists ? random.nextInt(12) : 0) {
            case 0 -> port.call(user, EtcdMethod.LEASE_GRANT, grant(lease, 3), reply -> {});
            case 1, 2, 3 -> port.call(user, EtcdMethod.PUT, put(key, name).setLease(lease), reply -> {});
            case 5 -> port.call(user, EtcdMethod.DELETE_RANGE, delete(key, ""), reply -> {});
            case 4, 6 ->
                port.call(
                        identityOf(RightsHold.REVOKERS.get(lease)), EtcdMethod.LEASE_REVOKE, lease(lease), reply -> {});
            case 7, 10 ->
                port.sendNative(
                        user,
                        KeyStep.newBuilder()
                                .setKind(StepKind.COPY)
                                .setKey(bytes(key))
                                .setSource(bytes(PREFIXES.get(0) + NAMES.get(1 - NAMES.indexOf(name)))));
            case 8 -> requireRight(port, name, EtcdMethod.RANGE, get(PREFIXES.get(1) + name), PREFIXES.get(1));
            case 9 -> requireRight(port, name, EtcdMethod.COMPACT, compact(known), "");
            default ->
                port.call(user, EtcdMethod.LEASE_KEEP_ALIVE, lease(lease), reply -> {
                    if (reply.response() instanceof LeaseResponse renewal) {
                        rights.onRenewal(name, lease, renewal.getTTL(), applied, known);
                    }
                });
        }
    }

    private void requireRight(
            SimEtcdPort port, String name, EtcdMethod method, Message.Builder request, String prefix) {
        long known = world.checker().etcd().known();
        port.call(identityOf(name), method, request, reply -> {
            if (!reply.isError()) {
                rights.onServed(name, prefix, known);
            }
        });
    }

    private static Identity identityOf(String name) {
        return new Identity(Identity.Kind.USER, name, ByteString.EMPTY);
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
