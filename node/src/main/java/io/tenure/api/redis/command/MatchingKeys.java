package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.WatchRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * One KEYS. It lists the pages as they come, and then replays the changes since the first one, so that the reply is the
 * state at one revision.
 */
final class MatchingKeys {
    private static final int KEYS_MAX = 100_000;
    private static final int WAIT_MILLIS = 100;

    /** The memory of an entry of {@link #found}, apart from its reply. */
    private static final int ENTRY_BYTES = 40;

    private final Session session;
    private final Glob glob;
    private final KeySpan span;
    private final Map<ByteString, Reply> found = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private long keyBytes;
    private long firstIndex;

    MatchingKeys(Session session, ByteString pattern) {
        this.session = session;
        glob = new Glob(pattern);
        span = session.state.database.rangeOf(glob);
    }

    CompletableFuture<Reply> run() {
        session.holdForJob(glob.heldBytes());
        return Keyspace.page(session, span, Limits.KEYS_A_REQUEST_MAX).thenCompose(first -> {
            firstIndex = first.index();
            return gather(first);
        });
    }

    private CompletableFuture<Reply> gather(Keyspace.Page page) {
        KeySpan rest = page.rest();
        long index = page.index();
        return add(page.keys()).thenCompose(added -> {
            if (rest != null) {
                return Keyspace.pageAfter(session, rest, Limits.KEYS_A_REQUEST_MAX, index)
                        .thenCompose(this::gather);
            }
            // A count waits for a range that leaves in parts, so the replay does not end between two of them.
            return index == firstIndex
                    ? replay(index, index)
                    : Keyspace.pageAfter(session, span, 0, index).thenCompose(all -> replay(firstIndex, all.index()));
        });
    }

    private CompletableFuture<Reply> replay(long afterIndex, long untilIndex) {
        if (afterIndex >= untilIndex) {
            session.holdForJob((long) -ENTRY_BYTES * found.size());
            return CompletableFuture.completedFuture(new Reply.Array(List.copyOf(found.values())));
        }
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setSpan(span)
                .setAfterIndex(afterIndex)
                .setUntilIndex(untilIndex)
                .setWaitMillis(WAIT_MILLIS);
        return session.scan(ClientRequest.newBuilder().setWatch(watch).build()).thenCompose(result -> {
            ClientReply reply =
                    Failures.expect(session, Result.RangeRead.class, result).reply();
            if (reply.getWatch().getCompacted()) {
                throw new CommandException("TRYAGAIN the log was compacted while the keys were being listed");
            }
            long index = reply.getIndex();
            return apply(reply.getWatch().getChangesList()).thenCompose(applied -> replay(index, untilIndex));
        });
    }

    private CompletableFuture<Void> apply(List<KeyState> changes) {
        Set<ByteString> present = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        for (KeyState change : changes) {
            ByteString name = session.state.database.clientKey(change.getKey());
            Reply listed = found.remove(name);
            if (listed != null) {
                keyBytes -= name.size();
                session.holdForJob(-ENTRY_BYTES - listed.heldBytes());
            }
            if (change.getVersion().hasValue()) {
                // Copy the key, because it is a view that would keep its value in memory too.
                present.add(ByteString.copyFrom(change.getKey().asReadOnlyByteBuffer()));
            } else {
                present.remove(change.getKey());
            }
        }
        return add(List.copyOf(present));
    }

    private CompletableFuture<Void> add(List<ByteString> keys) {
        return Keyspace.match(session, glob, keys).thenAccept(matches -> {
            for (Reply.Bulk match : matches) {
                found.put(match.bytes(), match);
                keyBytes += match.bytes().size();
            }
            session.holdForJob((long) ENTRY_BYTES * matches.size());
            if (found.size() > KEYS_MAX || keyBytes > Limits.ANSWER_BYTES_MAX) {
                throw new CommandException("ERR more than " + KEYS_MAX + " keys match, or more than "
                        + Limits.ANSWER_BYTES_MAX + " bytes of them; use SCAN");
            }
        });
    }
}
