package io.tenure.api.etcd.state;

import io.tenure.client.logic.value.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.security.Caller;
import java.util.function.Consumer;

/** A node of a test. It is never full, and serves none of the calls for operators. */
public interface StandInNode extends LocalNode {
    @Override
    default boolean isFull() {
        return false;
    }

    @Override
    default int writeBytesMax() {
        return Limits.VALUE_BYTES_MAX_DEFAULT;
    }

    @Override
    default void transfer(Caller caller, int memberId, Consumer<Result> then) {
        throw new UnsupportedOperationException("only a real node transfers leadership for a client");
    }

    @Override
    default void check(Caller caller, CheckRequest request, Consumer<Result> then) {
        throw new UnsupportedOperationException("only a real node runs a check for a client");
    }

    @Override
    default Download openBackup(Caller caller, Consumer<ClientReply> replies) {
        throw new UnsupportedOperationException("only a real node serves backups");
    }

    @Override
    default void askIfFull(int memberId, int timeoutMillis, Consumer<Boolean> then) {
        afterPass(() -> then.accept(false));
    }

    @Override
    default void onRingTooSmall() {}

    @Override
    default void onBug(RuntimeException bug) {
        throw bug;
    }
}
