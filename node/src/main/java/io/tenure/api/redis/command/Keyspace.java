package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.ScanRequest;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Implements the commands that scan all keys, page by page. A pattern's literal prefix narrows the scan. */
final class Keyspace {
    /** Redis begins with 10, but each page here costs a linearizable read. Clients must accept any number. */
    private static final int COUNT_DEFAULT = Limits.orShrunk(250, 2);

    private static final ByteString ANY = ByteString.copyFromUtf8("*");

    private final Cursors cursors = new Cursors();

    List<Command> all() {
        return List.of(
                Command.alone("scan", -2, Rights.READ_PATTERN, this::scan),
                Command.alone("keys", 2, Rights.READ_PATTERN, (session, request) -> keys(session, patternOf(request))),
                Command.alone("dbsize", 1, Rights.READ_ALL, (session, request) -> size(session)),
                Command.alone(
                        "flushdb",
                        -1,
                        Rights.WRITE_ALL,
                        (session, request) -> flush(session, request, List.of(session.state.database))),
                Command.alone(
                        "flushall",
                        -1,
                        Rights.WRITE_ALL_DATABASES,
                        (session, request) -> flush(
                                session,
                                request,
                                session.port().node().databases().disjoint())));
    }

    /** One consistent page of keys. {@code rest} is the key range that remains, or null. */
    record Page(List<ByteString> keys, long count, KeySpan rest, long index) {
        static Page of(KeySpan span, Result.RangeRead answer) {
            ScanReply scan = answer.reply().getScan();
            List<ByteString> keys =
                    scan.getKeysList().stream().map(KeyState::getKey).toList();
            if (keys.isEmpty() || keys.size() == scan.getCount()) {
                return new Page(keys, scan.getCount(), null, answer.reply().getIndex());
            }
            // Copy the key, because it is a view that would keep its value in memory too.
            ByteString start =
                    ByteString.copyFrom(Spans.behind(keys.get(keys.size() - 1)).toByteArray());
            return new Page(
                    keys,
                    scan.getCount(),
                    span.toBuilder().setStart(start).build(),
                    answer.reply().getIndex());
        }
    }

    static CompletableFuture<Page> page(Session session, KeySpan span, int limit) {
        return read(session, ScanRequest.newBuilder().setMode(ReadMode.FOLLOWER), span, limit);
    }

    /** Reads a page at this index or a later one. */
    static CompletableFuture<Page> pageAfter(Session session, KeySpan span, int limit, long index) {
        return read(session, ScanRequest.newBuilder().setMode(ReadMode.SESSION).setLeastIndex(index), span, limit);
    }

    private static CompletableFuture<Page> read(Session session, ScanRequest.Builder scan, KeySpan span, int limit) {
        scan.setSpan(span).setLimit(limit).setKeysOnly(true);
        return session.scan(ClientRequest.newBuilder().setScan(scan).build())
                .thenApply(result -> Page.of(span, Failures.expect(session, Result.RangeRead.class, result)));
    }

    /** Returns copies of the keys that match, and counts them as memory of the job. */
    static CompletableFuture<List<Reply.Bulk>> match(Session session, Glob glob, List<ByteString> keys) {
        long pageBytes = keys.stream()
                .mapToLong(key -> key.size() + Reply.OVERHEAD_BYTES)
                .sum();
        session.holdForJob(pageBytes);
        glob.begin(keys.stream().map(session.state.database::clientKey).toList());
        return session.readInTurns(glob::matchMore).thenApply(done -> {
            // Copy each key, because it is a view that would keep its value in memory too.
            List<Reply.Bulk> found = glob.takeMatches().stream()
                    .map(key -> new Reply.Bulk(ByteString.copyFrom(key.asReadOnlyByteBuffer())))
                    .toList();
            session.holdForJob(found.stream().mapToLong(Reply::heldBytes).sum() - pageBytes);
            return found;
        });
    }

    private static Task.Job size(Session session) {
        return () -> page(session, session.state.database.range(), 0).thenApply(page -> Reply.of(page.count()));
    }

    /** The pattern of KEYS, or the last one of SCAN. */
    static ByteString patternOf(Request request) {
        if (request.word(0).equals("keys")) {
            return request.bytes(1);
        }
        ByteString pattern = ANY;
        for (int place = 2; place + 1 < request.count(); place += 2) {
            pattern = request.word(place).equals("match") ? request.bytes(place + 1) : pattern;
        }
        return pattern;
    }

    private Task scan(Session session, Request request) {
        long count = COUNT_DEFAULT;
        boolean ofStrings = true;
        for (int place = 2; place < request.count(); place += 2) {
            switch (place + 1 < request.count() ? request.word(place) : "") {
                case "match" -> {}
                case "count" -> count = request.integer(place + 1);
                case "type" -> ofStrings = request.word(place + 1).equals("string");
                default -> throw CommandException.syntax();
            }
        }
        if (count < 1) {
            throw CommandException.syntax();
        }
        Glob glob = new Glob(patternOf(request));
        String owner = session.login().owner();
        KeySpan span = from(owner, request, session.state.database.rangeOf(glob));
        int limit = (int) Math.min(count, Limits.KEYS_A_REQUEST_MAX);
        if (!ofStrings || span == null) {
            return Plan.of(scanned(0, List.of()));
        }
        return (Task.Job) () -> {
            session.holdForJob(glob.heldBytes());
            return page(session, span, limit)
                    .thenCompose(page -> match(session, glob, page.keys())
                            .thenApply(found -> scanned(
                                    page.rest() == null
                                            ? 0
                                            : cursors.add(owner, page.rest().getStart()),
                                    List.copyOf(found))));
        };
    }

    /** The part of the key range after the cursor, or null. The pattern may have changed since the last call. */
    private KeySpan from(String owner, Request request, KeySpan span) {
        long cursor =
                Request.parseInteger(request.bytes(1)).orElseThrow(() -> new CommandException("ERR invalid cursor"));
        ByteString start = cursor == 0 ? span.getStart() : cursors.use(owner, cursor);
        if (start == null) {
            throw new CommandException(
                    "ERR invalid cursor: it belongs to another node or user, or has expired; restart the scan with cursor 0");
        }
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        if (span.hasEnd() && order.compare(start, span.getEnd()) >= 0) {
            return null;
        }
        return order.compare(start, span.getStart()) > 0
                ? span.toBuilder().setStart(start).build()
                : span;
    }

    private static Reply scanned(long cursor, List<Reply> keys) {
        return Reply.array(Reply.of(Long.toString(cursor)), new Reply.Array(keys));
    }

    private static Task.Job keys(Session session, ByteString pattern) {
        return () -> new MatchingKeys(session, pattern).run();
    }

    private static Task.Job flush(Session session, Request request, Collection<Database> databases) {
        if (!request.endsWithFlushMode(1)) {
            throw CommandException.syntax();
        }
        return () ->
                new Flush(session).run(databases.stream().map(Database::range).toList());
    }
}
