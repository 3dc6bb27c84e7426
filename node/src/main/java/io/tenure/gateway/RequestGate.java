package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;

/**
 * Decides whether a valid request may run, on every port and fast path. It is asked again about a request that is retried on a slower
 * path or forwarded, so it must have no side effects.
 */
@FunctionalInterface
public interface RequestGate {
    /** Admits every request. */
    RequestGate OPEN = (caller, keys) -> null;

    /** Returns why the request is refused, or null to admit it. {@code keys} is valid only during the call. */
    String refusal(Caller caller, Keys keys);

    /** The keys that a request touches. They are listed on demand, so a gate that ignores them costs nothing. */
    interface Keys {
        /** Reports each key and range, some perhaps more than once. */
        void accept(Visitor visitor);
    }

    /** Receives the keys of a request. */
    interface Visitor {
        void reads(ByteString key);

        void readsRange(KeySpan range);

        void writes(ByteString key);

        /** Visits the keys of a request. The parts that a request does not have are empty. */
        default void visit(ClientRequest request) {
            if (request.hasSet()) {
                writes(request.getSet().getKey());
            } else if (request.hasGet()) {
                reads(request.getGet().getKey());
            } else if (request.hasScan() || request.hasWatch()) {
                readsRange(
                        request.hasScan()
                                ? request.getScan().getSpan()
                                : request.getWatch().getSpan());
            }
            if (request.hasBackup()) {
                readsRange(KeySpan.getDefaultInstance());
            }
            request.getGetMany().getKeysList().forEach(this::reads);
            visit(request.getTransaction());
        }

        default void visit(TransactionRequest transaction) {
            transaction.getConditionsList().forEach(condition -> reads(condition.getKey()));
            for (KeyStep step : transaction.getStepsList()) {
                step.getConditionsList().forEach(condition -> reads(condition.getKey()));
                if (step.getKind() == StepKind.GET) {
                    reads(step.getKey());
                } else {
                    writes(step.getKey());
                }
            }
        }
    }
}
