package io.tenure.gateway;

import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ForwardedCaller;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.SetBatch;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.security.SessionIds;
import io.tenure.security.UserText;
import io.tenure.security.Users;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Authorizes one request at a time. It remembers which version of the user table it used, so that later stages can
 * detect a revocation that this node had not applied yet. Confined to the network thread.
 */
final class RequestGate {
    private static final Refusal NOT_A_NODE = new Refusal(false, "only a node may send a request for another caller");

    private final Access access;
    private Caller caller;
    private long usersVersion;

    /** The version of the user table for which the connections of removed users were last closed. */
    private long enforcedVersion;

    RequestGate(Access access) {
        this.access = access;
    }

    Access access() {
        return access;
    }

    /** Returns why a request from this connection is refused, or null. */
    Refusal check(Caller connection, ClientRequest request) {
        return check(connection, request, request.getOperationCase().name(), Needs.of(request));
    }

    /** Like {@link #check(Caller, ClientRequest)}, but for the write at this position of a SET or a batch. */
    Refusal checkSet(Caller connection, ClientRequest request, int position, Write write) {
        SetBatch batch = request.getSetBatch();
        return batch.getCallersCount() == 0
                ? check(connection, request, "SET", write)
                : checkForwarded(connection, batch.getCallers(position), "SET", write);
    }

    private Refusal check(Caller connection, ClientRequest request, String action, Needs needs) {
        return request.hasCaller()
                ? checkForwarded(connection, request.getCaller(), action, needs)
                : check(connection, action, needs);
    }

    private Refusal checkForwarded(Caller connection, ForwardedCaller forwarded, String action, Needs needs) {
        if (connection.identity().kind() != Identity.Kind.NODE) {
            usersVersion = Users.ANY_VERSION;
            access.audit().refused(connection, action, NOT_A_NODE.reason());
            return NOT_A_NODE;
        }
        return check(ForwardedCallers.decode(forwarded), action, needs);
    }

    Refusal check(Caller checked, String action, Needs needs) {
        caller = checked;
        usersVersion = versionFor(checked);
        return access.check(checked, action, needs);
    }

    /**
     * The version of the user table at the start of the last check, or {@link Users#ANY_VERSION} if the caller is not a
     * user.
     */
    long usersVersion() {
        return usersVersion;
    }

    long versionFor(Caller checked) {
        return checked.identity().kind() == Identity.Kind.USER ? access.users().version() : Users.ANY_VERSION;
    }

    /** The caller of the last check. For a forwarded request, that is the Redis or HTTP client. */
    Caller caller() {
        return caller;
    }

    /** Whether the user table is unchanged since a check against this version. */
    boolean isCurrent(long version) {
        return version == Users.ANY_VERSION || version == access.users().version();
    }

    /** Whether the caller of the last check may see the metrics in a status response. */
    boolean isMonitor() {
        return access.refusal(caller.identity(), Needs.of(Privilege.MONITOR)) == null;
    }

    /**
     * Returns the names of users by number, or null if the caller of the last check may not list users. The admin
     * privilege is not enough, because a node that forwards without TLS has it for all its callers.
     */
    IntFunction<String> userNames() {
        return access.refusal(caller.identity(), Needs.of(Privilege.USERS)) == null
                ? number -> access.users().nameOf(number)
                : null;
    }

    /** Whether a connection may write under this session ID. A refusal goes to the audit log. */
    boolean mayUse(Caller connection, long session) {
        Identity.Kind kind = connection.identity().kind();
        if (kind != Identity.Kind.USER && kind != Identity.Kind.MONITOR) {
            return true;
        }
        int owner = SessionIds.ownerOf(session);
        if (owner != SessionIds.NO_USER && owner == access.sessionOwner(connection)) {
            return true;
        }
        access.audit().refused(connection, "WRITE", "the session belongs to another caller");
        return false;
    }

    /**
     * Records an administrative request that the last check has admitted. Clients repeat these requests until they are
     * complete, so a repeat of the connection's {@code previous} action is not recorded, except for a transfer or a new
     * consistency check.
     *
     * @return the value of {@code previous} for the connection's next request
     */
    String audit(ClientRequest request, String previous) {
        String action = switch (request.getOperationCase()) {
            case TRANSFER ->
                "TRANSFER to "
                        + (request.getTransfer().hasTarget()
                                ? "node " + request.getTransfer().getTarget()
                                : "any node");
            case BACKUP ->
                request.getBackup().getDownload() == 0
                        ? "BACKUP from index " + request.getBackup().getLeastIndex()
                        : null;
            case MEMBERS -> Needs.isChange(request.getMembers()) ? describe(request.getMembers()) : null;
            case CHECK -> "CHECK";
            case HISTORY ->
                request.getHistory().hasPurgeRevision()
                        ? "PURGE-HISTORY up to revision " + request.getHistory().getPurgeRevision()
                        : null;
            case USERS -> describe(request.getUsers());
            default -> null;
        };
        boolean isNew = request.hasTransfer()
                || (request.hasCheck() && request.getCheck().getNumber() == 0);
        if (action != null && (isNew || !action.equals(previous))) {
            access.audit().allowed(caller, action);
        }
        return action == null ? previous : action;
    }

    private static String describe(MembersRequest request) {
        if (request.getInit()) {
            return "INIT";
        }
        return "MEMBERS"
                + (request.hasJoin() ? " join " + request.getJoin().getPeerAddress() : "")
                + (request.hasUpdate() ? describe(request.getUpdate()) : "")
                + (request.getAddCount() > 0 ? " add " + request.getAddList() : "")
                + (request.getRemoveCount() > 0 ? " remove " + request.getRemoveList() : "");
    }

    private static String describe(MemberUpdate update) {
        return " update " + update.getNodeId()
                + (update.hasPeerAddress() ? " peer=" + update.getPeerAddress() : "")
                + (update.hasClientAddress() ? " client=" + update.getClientAddress() : "")
                + (update.hasRegion() ? " region=" + update.getRegion() : "")
                + (update.hasPriority() ? " priority=" + update.getPriority() : "")
                + (update.hasReadLease() ? " readLease=" + update.getReadLease() : "")
                + update.getReadLeasePrefixesList().stream()
                        .map(prefix -> " readLeasePrefix=" + prefix.toStringUtf8())
                        .collect(Collectors.joining());
    }

    private static String describe(UsersRequest request) {
        String change = " on version " + request.getBasedOn();
        return switch (request.getChangeCase()) {
            case PUT ->
                "USERS put " + request.getName() + UserText.rightsOf(request.getPut()) + " tokens="
                        + request.getPut().getTokenHashesCount() + change;
            case REMOVE -> "USERS remove " + request.getName() + change;
            case CHANGE_NOT_SET -> request.getName().isEmpty() ? "USERS list" : null;
        };
    }

    /** Closes the connections of users and tokens that were removed since the last call. */
    void closeRevoked() {
        long version = access.users().version();
        if (version != enforcedVersion) {
            enforcedVersion = version;
            access.closeRevoked();
        }
    }
}
