package io.tenure.api.redis;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.api.redis.command.Plan;
import io.tenure.api.redis.command.Results;
import io.tenure.api.redis.command.Session;
import io.tenure.api.redis.command.Task;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.pubsub.Interest;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.ProtocolException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.resp.RequestReader;
import io.tenure.fuzz.Choices;
import io.tenure.protocol.proto.StepReply;
import io.tenure.security.Identity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Fuzzes the Redis port. The first input byte selects the listener, and the second the size of the chunks in which the
 * rest arrives. Parsing must not depend on the chunks, every command must get a plan, an error must be one line, and an
 * unauthenticated client must be refused.
 */
public final class RedisPortTarget {
    /** The commands whose jobs can run without a node. */
    private static final Set<String> LOCAL_JOBS = Set.of("hello", "reset", "quit");

    private RedisPortTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        Session session = Planning.session(choices.below(2) == 1);
        int pieceBytes = 1 + choices.below(256);
        byte[] sent = choices.rest();
        List<Request> requests = new ArrayList<>();
        List<String> whole = read(sent, Math.max(1, sent.length), requests);
        if (!whole.equals(read(sent, pieceBytes, new ArrayList<>()))) {
            throw new AssertionError("other commands in pieces of " + pieceBytes + " than " + whole);
        }
        for (Request request : requests) {
            Reply reply = answer(session, request);
            String text = Planning.written(reply, session.isResp3);
            if (reply instanceof Reply.Failure
                    && (text.indexOf('\n') != text.length() - 1 || text.indexOf('\r') != text.length() - 2)) {
                throw new AssertionError("an error of several lines: " + text);
            }
        }
        assertAnonymousClientIsRefused(requests);
    }

    private static void assertAnonymousClientIsRefused(List<Request> requests) {
        Session stranger = Planning.session(false);
        stranger.login().attach(() -> Identity.NOBODY, () -> {});
        for (Request request : requests) {
            Task task = Planning.plan(stranger, request);
            boolean isRefused = task instanceof Plan plan
                    && !plan.needsData()
                    && Planning.written(plan.reply(Results.NONE), false).startsWith("-NOAUTH ");
            if (!isRefused && !Set.of("auth", "hello", "reset", "quit").contains(request.word(0))) {
                throw new AssertionError("an unauthenticated client may send " + request.shown(0));
            }
        }
    }

    /** Returns each parsed command as text, followed by the protocol error if there was one. */
    public static List<String> read(byte[] sent, int pieceBytes, List<Request> requests) {
        RequestReader reader = new RequestReader(64, 256);
        ByteBuf in = Unpooled.buffer();
        List<String> parsed = new ArrayList<>();
        try {
            for (int from = 0; from < sent.length; from += pieceBytes) {
                in.discardReadBytes().writeBytes(sent, from, Math.min(pieceBytes, sent.length - from));
                for (Request request = next(reader, in); request != null; request = next(reader, in)) {
                    requests.add(request);
                    parsed.add(
                            request.refusal() != null
                                    ? request.refusal()
                                    : request.from(0).stream()
                                            .map(word -> word.toString(StandardCharsets.ISO_8859_1))
                                            .collect(Collectors.joining("|")));
                }
            }
        } catch (ProtocolException e) {
            parsed.add(e.getMessage());
        }
        return parsed;
    }

    private static Request next(RequestReader reader, ByteBuf in) throws ProtocolException {
        Request request = reader.next(in);
        while (request == null && reader.isPaused()) {
            request = reader.next(in);
        }
        return request;
    }

    private static Reply answer(Session session, Request request) {
        new Glob(request.bytes(request.count() - 1)).filter(request.from(0));
        Interest.of(request.bytes(request.count() - 1), request.count() % 2 == 0, new Databases(Map.of()));
        Task task = Planning.plan(session, request);
        if (task instanceof Plan plan) {
            return plan.reply(
                    new Results(Collections.nCopies(plan.steps().size(), StepReply.getDefaultInstance()), null, 0));
        }
        try {
            return LOCAL_JOBS.contains(request.word(0))
                    ? ((Task.Job) task).run().join()
                    : Reply.OK;
        } catch (CommandException e) {
            return e.reply();
        }
    }
}
