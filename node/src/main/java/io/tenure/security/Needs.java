package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;

/**
 * The rights that a request requires. They are listed on demand, so checking a caller with all rights costs nothing.
 */
@FunctionalInterface
public interface Needs {
    /** Reports each required permission, some perhaps more than once. A request that reports none is refused. */
    void declare(Visitor visitor);

    /**
     * Whether the request needs rights to keys and nothing else. Checking it then allocates nothing for a caller who
     * has all keys.
     */
    default boolean isOnlyAboutKeys() {
        return false;
    }

    /** Receives the permissions that a request requires. */
    interface Visitor {
        void needs(Privilege privilege);

        void reads(ByteString key);

        void readsRange(KeySpan range);

        void writes(ByteString key);

        void writesRange(KeySpan range);

        /** Whether every key is allowed, so that a request with thousands of them need not list them. */
        boolean allowsAllKeys();
    }

    static Needs of(Privilege privilege) {
        return visitor -> visitor.needs(privilege);
    }

    /**
     * Returns the permissions that a request requires. The switch has no default, so a new operation must be added here
     * to compile.
     */
    static Needs of(ClientRequest request) {
        return switch (request.getOperationCase()) {
            case SET -> visitor -> visitor.writes(request.getSet().getKey());
            case GET -> visitor -> visitor.reads(request.getGet().getKey());
            case GET_MANY -> toRead(request.getGetMany().getKeysList());
            case SCAN -> visitor -> visitor.readsRange(request.getScan().getSpan());
            case WATCH -> visitor -> visitor.readsRange(request.getWatch().getSpan());
            case HISTORY -> of(request.getHistory());
            case TRANSACTION -> of(request.getTransaction());
            case SCRIPT -> of(Privilege.SCRIPTS); // A script's keys are checked as it runs.
            case PUBLISH ->
                visitor -> {
                    of(request.getPublish().getTransaction()).declare(visitor);
                    request.getPublish().getMessagesList().forEach(message -> visitor.writes(message.getChannel()));
                };
            case OPEN_SESSION, AWAIT_APPLIED -> of(Privilege.IDENTITY);
            case STATUS -> of(privilegeFor(request.getStatus()));
            case MEMBERS -> of(privilegeFor(request.getMembers()));
            case TRANSFER, BACKUP, CHECK -> of(Privilege.ADMIN);
            case USERS -> of(Privilege.USERS);
            // A batch is never allowed as a whole. Each of its writes declares its own key.
            case SET_BATCH, OPERATION_NOT_SET -> visitor -> {};
        };
    }

    /**
     * Reading history requires the current rights to the keys. Resolving a time reveals only a revision, as every
     * response does.
     */
    private static Needs of(HistoryRequest history) {
        return switch (history.getQueryCase()) {
            case SCAN -> visitor -> visitor.readsRange(history.getScan().getSpan());
            case CHANGES -> visitor -> visitor.readsRange(history.getChanges().getSpan());
            case ORIGINS ->
                visitor -> visitor.readsRange(history.getOrigins().getChanges().getSpan());
            case PURGE_REVISION -> of(Privilege.ADMIN);
            case TIME_MILLIS, QUERY_NOT_SET -> of(Privilege.IDENTITY);
        };
    }

    static Needs toRead(Iterable<ByteString> keys) {
        return visitor -> {
            visitor.needs(Privilege.IDENTITY);
            if (!visitor.allowsAllKeys()) {
                keys.forEach(visitor::reads);
            }
        };
    }

    /**
     * Returns the permissions for a transaction, including steps that would be skipped, because a skip reveals the
     * result of a condition.
     */
    static Needs of(TransactionRequest transaction) {
        return visitor -> {
            visitor.needs(transaction.getForScript() ? Privilege.SCRIPTS : Privilege.IDENTITY);
            if (transaction.getUsesHiddenKeys()) {
                visitor.needs(Privilege.ADMIN);
            }
            if (visitor.allowsAllKeys()) {
                return;
            }
            transaction.getConditionsList().forEach(condition -> declare(condition, visitor));
            for (KeyStep step : transaction.getStepsList()) {
                step.getConditionsList().forEach(condition -> declare(condition, visitor));
                if (step.getKind() == StepKind.GET) {
                    visitor.reads(step.getKey());
                } else if (step.getKind() == StepKind.DELETE_RANGE) {
                    visitor.writesRange(span(step.getKey(), step.getEnd()));
                } else if (EtcdSteps.hasKey(step)) {
                    visitor.writes(step.getKey());
                }
                if (step.getKind() == StepKind.COPY) {
                    visitor.reads(step.getSource());
                } else if (step.getKind() == StepKind.MOVE) {
                    visitor.writes(step.getSource());
                }
            }
        };
    }

    private static void declare(KeyCondition condition, Visitor visitor) {
        if (condition.getComparison().hasEnd()) {
            visitor.readsRange(
                    span(condition.getKey(), condition.getComparison().getEnd()));
        } else {
            visitor.reads(condition.getKey());
        }
    }

    private static KeySpan span(ByteString start, ByteString end) {
        return KeySpan.newBuilder().setStart(start).setEnd(end).build();
    }

    private static Privilege privilegeFor(StatusRequest request) {
        if (request.getClients()) {
            return Privilege.ADMIN;
        }
        return request.getSlowWrites() || request.hasReport() ? Privilege.MONITOR : Privilege.IDENTITY;
    }

    private static Privilege privilegeFor(MembersRequest request) {
        if (request.getInit()) {
            return Privilege.ADMIN;
        }
        return isChange(request) ? Privilege.MEMBERS : Privilege.MONITOR;
    }

    /**
     * Every field but {@code based_on} counts as a change, so that a field added later is not open to monitors by
     * mistake.
     */
    static boolean isChange(MembersRequest request) {
        return request.toBuilder().clearBasedOn().build().getSerializedSize() > 0;
    }
}
