package io.tenure.api.forward;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The proxy of a test's forwarder. It sends only SETs, transactions and reads of single keys. */
public interface StandInProxy extends Forwarder.Proxy {
    @Override
    default boolean trySet(ByteString key, ByteString value, int timeoutMillis, Consumer<Result> onResult) {
        boolean isText = key.isValidUtf8() && value.isValidUtf8();
        if (isText) {
            var _ = set(key, value, timeoutMillis).thenAccept(onResult);
        }
        return isText;
    }

    @Override
    default CompletableFuture<Result> renew(TransactionRequest renewal, int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> openSession(int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> readSpan(ClientRequest request, int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> publish(PublishRequest request, int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> handOver(ScriptRequest script, int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> status(int member, StatusRequest request, int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> members(int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> check(CheckRequest request, int timeoutMillis) {
        throw refusal();
    }

    @Override
    default CompletableFuture<Result> transfer(int target, int timeoutMillis) {
        throw refusal();
    }

    private static RuntimeException refusal() {
        return new UnsupportedOperationException("only a real node forwards this request");
    }
}
