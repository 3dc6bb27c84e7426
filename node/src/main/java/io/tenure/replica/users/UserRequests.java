package io.tenure.replica.users;

import io.tenure.model.request.Response;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersReply;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.raft.Input;
import io.tenure.raft.RaftView;
import io.tenure.raft.lease.Lease;
import io.tenure.replica.members.FormatConversion;
import io.tenure.security.User;
import io.tenure.security.UserRules;
import io.tenure.security.UserText;
import io.tenure.security.Users;
import io.tenure.stage.Clock;
import io.tenure.storage.entry.LineEncoder;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves the requests that list and change users. Each is answered at once and the client repeats it, so no state is
 * kept for a change. A {@code USER} entry bypasses the checks for disk space and memory, so that a full disk blocks no
 * revocation. Confined to the Raft agent's thread.
 */
public final class UserRequests {
    private final RaftView raft;
    private final UserLines lines;
    private final FormatConversion conversion;
    private final Clock clock;
    private final boolean dialsTls;

    /**
     * {@code dialsTls} says whether this node connects to peers with TLS. If not, all requests are refused, to keep
     * token hashes secret.
     */
    public UserRequests(RaftView raft, UserLines lines, FormatConversion conversion, Clock clock, boolean dialsTls) {
        this.raft = raft;
        this.lines = lines;
        this.conversion = conversion;
        this.clock = clock;
        this.dialsTls = dialsTls;
    }

    public UserLines lines() {
        return lines;
    }

    /** Returns the leader's response; {@code step} passes an input to the core. */
    public Response serve(long ticket, UsersRequest request, Consumer<Input> step) {
        if (!dialsTls) {
            return new Response.Invalid(
                    ticket,
                    "the leader does not use TLS to reach the other nodes yet; restart all nodes with security.stage: connect first");
        }
        if (!conversion.isStoreCurrent() || !holdsLease()) {
            return waiting(ticket, "the leader is waiting for a majority to confirm it");
        }
        if (!lines.areAllApplied()) {
            return waiting(ticket, "a change of users is being committed");
        }
        Users users = lines.applied();
        User next = request.getBasedOn() == users.version() ? changed(request, users) : null;
        return next == null ? settled(ticket, request.getName(), users) : append(ticket, next, users, step);
    }

    /**
     * Whether the leader's lease is valid. Without it, this leader may have been replaced, and would report outdated
     * users.
     */
    private boolean holdsLease() {
        Lease lease = raft.lease();
        return lease != null && clock.nanoTime() - lease.endNanos() < 0;
    }

    /** Returns the user's new record, or null if the request changes nothing. */
    private static User changed(UsersRequest request, Users users) {
        User current = users.named(request.getName());
        UserRecord record =
                request.getPut().toBuilder().setName(request.getName()).build();
        long version = users.version() + 1;
        if (request.hasPut() && current == null) {
            return new User(users.lastNumber() + 1, version, record, false);
        }
        boolean changes =
                current != null && (request.hasRemove() || (request.hasPut() && !record.equals(current.record())));
        return changes ? new User(current.number(), version, record, request.hasRemove()) : null;
    }

    private Response append(long ticket, User next, Users users, Consumer<Input> step) {
        String wrong = UserRules.wrongWith(next.record(), users);
        if (wrong != null) {
            return new Response.Invalid(ticket, wrong);
        }
        step.accept(new Input.Administer(LineEncoder.user(UserText.of(next), raft.currentTerm())));
        return waiting(ticket, "the change is being committed");
    }

    private Response settled(long ticket, String name, Users users) {
        Stream<User> listed = name.isEmpty() ? users.all().stream() : Stream.ofNullable(users.named(name));
        return respond(
                ticket,
                UsersReply.newBuilder()
                        .setSettled(true)
                        .setVersion(users.version())
                        .setIndex(lines.appliedIndex())
                        .addAllUsers(listed.map(User::record).toList()));
    }

    private Response waiting(long ticket, String waitingFor) {
        return respond(ticket, UsersReply.newBuilder().setWaitingFor(waitingFor));
    }

    private Response respond(long ticket, UsersReply.Builder reply) {
        return new Response.Administered(
                ticket,
                raft.currentTerm(),
                ClientReply.newBuilder().setUsers(reply).build().toByteArray());
    }
}
