package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RangeStreamResponse;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.random.Arguments;
import io.tenure.transport.Await;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The two ways to reach the etcd port. Both show a call as the command that sends it as JSON. */
enum Transport {
    GRPC,
    JSON;

    /** One call, whose first request has been sent. */
    interface Exchange<Q> extends AutoCloseable {
        void send(Q request) throws IOException;

        EtcdReply next() throws Exception;

        @Override
        void close();
    }

    /** Returns a name such as {@code "etcd KV/Range"}. */
    String nameOf(Rpc<?, ?> rpc) {
        return (this == GRPC ? "etcd " : "json ") + rpc.path().toString().replaceAll(".*\\.", "");
    }

    /** Behind the transport, both run the same code. */
    int weigh(int weight) {
        return this == GRPC ? weight : Math.ceilDiv(weight, 3);
    }

    Call call(int weight, Rpc<?, ?> rpc, Call.Body body) {
        return new Call(nameOf(rpc), weigh(weight), body);
    }

    <Q extends Message> EtcdReply send(Run run, Rpc<Q, ? extends Message> rpc, Q request) throws Exception {
        Optional<String> token = run.drawToken();
        EtcdReply reply;
        if (this == JSON) {
            String name = run.httpConnectionName(token.isPresent() ? "json token" : "json", run.node());
            reply = open(
                            run,
                            rpc,
                            request,
                            token,
                            run.cluster().connection(name, JsonClient.class, () -> connect(run, token)))
                    .next();
        } else {
            try (Exchange<Q> exchange = open(run, rpc, request, token, null)) {
                reply = exchange.next();
            }
        }
        if (!reply.isError()) {
            Message response = reply.response();
            ResponseHeader header = (ResponseHeader)
                    response.getField(response.getDescriptorForType().findFieldByName("header"));
            assertThat(header.getMemberId()).as("the member in the header").isEqualTo(0xe7cd0000L + run.node());
            assertThat(List.of(header.getClusterId(), header.getRaftTerm())).doesNotContain(0L);
        }
        return reply;
    }

    private static JsonClient connect(Run run, Optional<String> token) throws IOException {
        int port = run.cluster().nodes().etcdPort(run.node());
        return new JsonClient(
                token.isPresent()
                        ? run.cluster().socketForTokens(port)
                        : run.cluster().socket(run.user(), port));
    }

    /** As etcd's clients do, this exchanges the password for a token before the first call. */
    private static GrpcClient logIn(Run run, String token) throws Exception {
        GrpcClient client =
                run.cluster().nodes().connectEtcd(run.node(), run.cluster().noCertificate());
        AuthenticateRequest.Builder login =
                AuthenticateRequest.newBuilder().setName(run.user().name()).setPassword(token);
        assertThat(client.await(Rpc.AUTHENTICATE, login.build()).getToken()).isEqualTo(token);
        return client;
    }

    /** Closing the result cancels the call. */
    <Q extends Message> Exchange<Q> open(Run run, Rpc<Q, ? extends Message> rpc, Q request) throws IOException {
        Optional<String> token = run.drawToken();
        return open(run, rpc, request, token, this == JSON ? connect(run, token) : null);
    }

    private <Q extends Message> Exchange<Q> open(
            Run run, Rpc<Q, ? extends Message> rpc, Q request, Optional<String> token, JsonClient client)
            throws IOException {
        String path = "/v3/"
                + GRPC.nameOf(rpc)
                        .substring("etcd ".length())
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("/lease|/watch", rpc.equals(Rpc.WATCH) ? "" : "/")
                        .replace("compact", "compaction");
        String json = JsonMessages.print(request, run.draw());
        run.say("curl $ETCD" + path + " -d '" + json + "'" + (this == GRPC ? " # sent over gRPC" : ""));
        if (this == JSON) {
            String[] headers = token.stream()
                    .map(each -> "Authorization: " + run.draw().pick(List.of("", "Bearer ")) + each)
                    .toArray(String[]::new);
            if (rpc.equals(Rpc.WATCH)) {
                client.send(JsonClient.chunkedHead(path, headers)).sendChunk(json);
            } else {
                client.send(JsonClient.request(path, json, headers));
            }
            return new JsonExchange<>(client, rpc, run.draw());
        }
        GrpcStream<Q, ? extends Message> stream = token.isEmpty()
                ? run.cluster().etcd(run.user(), run.node()).open(rpc, CallOptions.NONE)
                : run.cluster()
                        .connection(
                                "etcd token " + run.user().name() + run.node(),
                                GrpcClient.class,
                                () -> logIn(run, token.get()))
                        .open(rpc, CallOptions.NONE.with("token", token.get()));
        if (rpc.equals(Rpc.WATCH)) {
            stream.send(request);
        } else {
            stream.sendLast(request);
        }
        return new GrpcExchange<>(stream);
    }

    private record GrpcExchange<Q extends Message>(GrpcStream<Q, ? extends Message> stream) implements Exchange<Q> {
        @Override
        public void send(Q request) {
            stream.send(request);
        }

        @Override
        public EtcdReply next() throws InterruptedException, TimeoutException {
            try {
                Message response = stream.next(Await.TIMEOUT);
                return EtcdReply.of(response instanceof RangeStreamResponse first ? mergeRest(first) : response);
            } catch (GrpcException e) {
                return EtcdReply.ofError(e.code().name(), e.getMessage());
            }
        }

        /** The parts of a RangeStream add up to the response of a Range, and only the last has more than keys. */
        private RangeResponse mergeRest(RangeStreamResponse first) throws InterruptedException, TimeoutException {
            RangeResponse.Builder whole = first.getRangeResponse().toBuilder();
            while (stream.next(Await.TIMEOUT) instanceof RangeStreamResponse part) {
                assertThat(whole.clone().clearKvs().build()).isEqualTo(RangeResponse.getDefaultInstance());
                whole.mergeFrom(part.getRangeResponse());
            }
            return whole.build();
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    private static final class JsonExchange<Q extends Message> implements Exchange<Q> {
        private static final Map<Integer, String> CODES = Map.of(
                2,
                "500 UNKNOWN",
                3,
                "400 INVALID_ARGUMENT",
                5,
                "404 NOT_FOUND",
                7,
                "403 PERMISSION_DENIED",
                8,
                "429 RESOURCE_EXHAUSTED",
                9,
                "400 FAILED_PRECONDITION",
                11,
                "400 OUT_OF_RANGE",
                14,
                "503 UNAVAILABLE");

        private final JsonClient client;
        private final Rpc<Q, ? extends Message> rpc;
        private final Arguments draw;
        private JsonClient.Response head;

        JsonExchange(JsonClient client, Rpc<Q, ? extends Message> rpc, Arguments draw) {
            this.client = client;
            this.rpc = rpc;
            this.draw = draw;
        }

        @Override
        public void send(Q request) throws IOException {
            client.sendChunk(JsonMessages.print(request, draw));
        }

        @Override
        public EtcdReply next() throws IOException {
            boolean isEndless = rpc.equals(Rpc.WATCH) || rpc.equals(Rpc.OBSERVE);
            head = head != null ? head : isEndless ? client.readHead() : client.readResponse();
            StringBuilder text = new StringBuilder(head.body());
            while (isEndless && text.indexOf("\n") < 0) {
                text.append(client.readChunk());
            }
            JsonNode json = JsonMapper.shared().readTree(text.toString());
            if (json.has("code")) {
                String code = CODES.get(json.get("code").asInt());
                assertThat(code).as("the status and the code of %s", text).startsWith("" + head.status());
                return EtcdReply.ofError(
                        code.substring("400 ".length()), json.get("message").asString());
            }
            assertThat(head.status()).isEqualTo(200);
            JsonNode message = isEndless || rpc.equals(Rpc.LEASE_KEEP_ALIVE) ? json.required("result") : json;
            return EtcdReply.of(JsonMessages.parse(message, rpc.responses().parseFrom(new byte[0]).toBuilder()));
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
