package io.tenure.generated.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.reference.Scans;
import io.tenure.reference.User;
import io.tenure.reference.ports.HttpMeaning;
import io.tenure.reference.ports.HttpMeaning.Request;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RandomHttpRequests;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes of the HTTP port that read or write keys. */
public final class HttpCalls {
    public static final List<Call> ALL = List.of(
            new Call("http KEY GET", 4, HttpCalls::get),
            write("KEY PUT", 5, RandomHttpRequests::put),
            write("KEY DELETE", 2, RandomHttpRequests::delete),
            call("TTL GET", 2, RandomHttpRequests::readTtl),
            write("TTL PUT", 3, RandomHttpRequests::changeTtl),
            write("TRANSACTION", 14, RandomHttpRequests::transaction),
            write("LIST DELETE", 2, RandomHttpRequests::deleteRange),
            new Call("http SESSIONS", 1, run -> retry(run, run.draw().pick(RandomHttpRequests.WRITES))),
            new Call("http KEY at", 2, HttpCalls::readPast),
            new Call("http LIST", 12, Listings::keys),
            new Call("http HISTORY", 5, Listings::history),
            new Call("http WATCH", 3, EventStream::open));

    private HttpCalls() {}

    static RandomHttpRequests requests(Run run, boolean hasId) {
        return new RandomHttpRequests(run.draw(), run::slackMillis, hasId);
    }

    private static Call call(String name, int weight, Function<RandomHttpRequests, HttpMeaning> draw) {
        return new Call("http " + name, weight, run -> send(run, draw.apply(requests(run, false))));
    }

    /** Half of the writes have a request ID, and are sent twice. */
    private static Call write(String name, int weight, Function<RandomHttpRequests, HttpMeaning> draw) {
        Call once = call(name, weight, draw);
        return new Call(once.name(), weight, run -> {
            if (run.draw().oneIn(2)) {
                retry(run, draw);
            } else {
                once.body().run(run);
            }
        });
    }

    private static void send(Run run, HttpMeaning meaning) throws IOException {
        check(run, meaning, Response.to(run, meaning.request()));
    }

    private static void get(Run run) throws IOException {
        HttpMeaning read = requests(run, false).get();
        Request get = read.request();
        Response response = Response.to(run, get);
        if (check(run, read, response) && run.draw().oneIn(3)) {
            Response head = Response.to(run, new Request("HEAD", get.target(), get.headers(), get.body()));
            assertThat(head.status()).isEqualTo(response.status());
            for (String name : List.of("etag", "content-type", "content-length")) {
                assertThat(head.headers().get(name))
                        .as(name)
                        .isEqualTo(response.headers().get(name));
            }
        }
    }

    /** Returns requests that differ from a write only in a TTL, in the value, or in a condition. */
    private static List<Request> nearCopies(HttpMeaning write) {
        Request request = write.request();
        String body = Patterns.letters(request.body());
        boolean isPut = write.route().equals("KEY") && request.method().equals("PUT");
        boolean takesTags =
                write.route().matches("KEY|TTL") && !request.headers().containsKey("If-None-Match");
        BiFunction<String, String, Request> copy =
                (target, text) -> new Request(request.method(), target, request.headers(), Patterns.bytes(text));
        return Stream.of(
                        copy.apply(request.target().replace("ttlMillis=", "ttlMillis=1"), body),
                        copy.apply(request.target(), isPut ? "near" : body.replace("ttlMillis\":", "ttlMillis\":1")),
                        takesTags ? request.withHeader("If-None-Match", "\"999999998\"") : request)
                .filter(each -> !each.equals(request))
                .toList();
    }

    /** Returns whether the request was evaluated. */
    private static boolean check(Run run, HttpMeaning meaning, Response response) {
        if (meaning.transaction() == null) {
            return !response.isRefused(response.status() == 403 && !run.user().equals(User.ROOT), true);
        }
        Run.Verdict verdict = run.expect(meaning.transaction());
        if (response.isRefused(verdict.isDenied(), verdict.isInvalid())) {
            return false;
        }
        String expected = meaning.wording().of(verdict.reply(), run.lastRevision(), run.nowMillis());
        Patterns.require(response.describe(), expected, "The response");
        if (response.status() == 200) {
            run.succeeded("http " + meaning.route());
        }
        return true;
    }

    /** A retry changes nothing, even after another write, and has no field that contradicts the first response. */
    private static void retry(Run run, Function<RandomHttpRequests, HttpMeaning> draw) throws IOException {
        Object session =
                Response.to(run, Request.of("POST", "/sessions")).json().get("session");
        String id = "requestId=" + session + "." + run.draw().random().nextInt(1, 4);
        HttpMeaning write = draw.apply(requests(run, true));
        Response first = Response.to(run, write.request().with(id));
        if (!check(run, write, first)
                || write.transaction().getStepsList().stream().allMatch(step -> step.getKind() == StepKind.GET)) {
            return;
        }
        ByteString key = write.transaction().getSteps(0).getKey();
        Request other = Request.of("PUT", "/keys/" + HttpMeaning.encode(key) + "?ttlMillis=" + 7 * 7_200_000);
        boolean mayWrite = run.user().mayWrite(key) && key.size() <= Cluster.SIZES.keyBytesMax();
        if (run.draw().oneIn(2)) {
            send(run, requests(run, false).put());
        }
        Response again = Response.to(
                run, (run.node() + 1) % run.cluster().size(), write.request().with(id));
        assertThat(again.status()).as("the status of %s", again.describe()).isEqualTo(first.status());
        for (String field : List.of("changed", "deleted", "sum", "count", "revision", "key", "failedCondition")) {
            boolean isCertain = first.status() == 200
                    && field.matches(write.route().equals("TTL") ? "key" : "changed|deleted|sum|revision|key");
            if (isCertain || again.json().containsKey(field)) {
                assertThat(again.json().get(field))
                        .as("%s of a retry", field)
                        .isEqualTo(first.json().get(field));
            }
        }
        if (mayWrite) {
            List<Request> others =
                    Stream.concat(nearCopies(write).stream(), Stream.of(other)).toList();
            assertThat(Response.to(run, run.draw().pick(others).with(id)).status())
                    .as("the status for a used ID")
                    .isEqualTo(422);
        }
        run.succeeded("http SESSIONS");
    }

    private static void readPast(Run run) throws IOException {
        HttpMeaning read = requests(run, false).get();
        ByteString key = read.transaction().getSteps(0).getKey();
        Listings.Past past = Listings.Past.draw(run);
        Response response = Response.to(run, read.request().with(past.parameter()));
        if (!past.isRefused(run, response, Scans.only(key), key.size() > Cluster.SIZES.keyBytesMax())) {
            StepReply.Builder found =
                    StepReply.newBuilder().setPrevious(run.model().version(key, past.revision()));
            String expected = read.wording()
                    .of(TransactionReply.newBuilder().addSteps(found).build(), 0, 0);
            Patterns.require(response.describe(), expected, "The response");
        }
    }
}
