package io.tenure.generated.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.WriteResult;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.random.Arguments;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The blocking or the asynchronous form of a method of the client. */
record Form(Run run, String name, boolean isAsync) {
    static Stream<Call> both(String method, Consumer<Form> body) {
        return Stream.of("sdk " + method, "sdk " + method + "Async")
                .map(name -> new Call(name, 1, run -> body.accept(new Form(run, name, name.endsWith("Async")))));
    }

    static void say(Run run, String name, Object... arguments) {
        run.say(name.replace("sdk ", "client.")
                + Stream.of(arguments).map(Form::describe).collect(Collectors.joining(", ", "(", ")")));
    }

    static String describe(Object argument) {
        return switch (argument) {
            case ByteString bytes -> '"' + TextFormat.escapeBytes(bytes) + '"';
            case Message message -> "{" + EtcdReply.describe(message) + "}";
            case List<?> list -> list.stream().map(Form::describe).toList().toString();
            default -> argument.toString();
        };
    }

    Arguments draw() {
        return run.draw();
    }

    <T> T call(Function<TenureClient, T> blocking, Function<TenureClient, CompletableFuture<T>> async) {
        try {
            return isAsync ? async.apply(run.sdk()).join() : blocking.apply(run.sdk());
        } catch (CompletionException e) {
            throw e.getCause() instanceof TenureException failure ? failure : e;
        }
    }

    Run.Verdict write(
            TransactionRequest.Builder meaning,
            Function<TenureClient, WriteResult> blocking,
            Function<TenureClient, CompletableFuture<WriteResult>> async) {
        say(run, name, meaning.build());
        return SdkTransactions.check(run, name, meaning.build(), () -> call(blocking, async));
    }

    <T> void read(
            Grounds grounds,
            Function<TenureClient, T> blocking,
            Function<TenureClient, CompletableFuture<T>> async,
            Consumer<T> check) {
        grounds.judge(run, name, () -> call(blocking, async), check);
    }
}
