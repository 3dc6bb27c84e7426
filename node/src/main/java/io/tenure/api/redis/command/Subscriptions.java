package io.tenure.api.redis.command;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The channels or the patterns that a connection has subscribed to. Nothing is ever published, but some clients always subscribe. */
final class Subscriptions {
    private static final int COUNT_MAX = 1000;
    private static final int NAME_BYTES_MAX = 1000;
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    /** A tree, because a client can choose names whose hash codes collide. */
    private final Set<byte[]> names = new TreeSet<>(Arrays::compare);

    private long heldBytes;

    static List<Command> all() {
        return List.of(
                command("subscribe", -2, session -> session.channels),
                command("psubscribe", -2, session -> session.patterns),
                command("unsubscribe", -1, session -> session.channels),
                command("punsubscribe", -1, session -> session.patterns));
    }

    private static Command command(String name, int arity, Function<Session, Subscriptions> kept) {
        return Command.alone(
                name,
                arity,
                Rights.IDENTITY,
                (session, request) -> Task.inTurn(() -> kept.apply(session).change(session, request)));
    }

    private Reply change(Session session, Request request) {
        boolean ends = request.word(0).endsWith("unsubscribe");
        List<byte[]> asked = request.count() == 1
                ? List.copyOf(names)
                : IntStream.range(1, request.count()).mapToObj(request::array).toList();
        boolean isTooMuch = session.subscriptions() + asked.size() > COUNT_MAX
                || asked.stream().anyMatch(name -> name.length > NAME_BYTES_MAX);
        if (!ends && isTooMuch) {
            throw new CommandException("ERR at most " + COUNT_MAX + " subscriptions are allowed, with names of up to "
                    + NAME_BYTES_MAX + " bytes");
        }
        Reply kind = Reply.of(request.word(0));
        List<Reply> messages = new ArrayList<>();
        for (byte[] name : asked) {
            if (ends ? names.remove(name) : names.add(name)) {
                heldBytes += (ends ? -1L : 1L) * (name.length + ENTRY_OVERHEAD_BYTES);
            }
            messages.add(message(session, kind, new Reply.Bulk(UnsafeByteOperations.unsafeWrap(name))));
        }
        return messages.isEmpty() ? message(session, kind, Reply.NULL) : new Reply.Sequence(messages);
    }

    private static Reply message(Session session, Reply kind, Reply name) {
        return new Reply.Push(List.of(kind, name, Reply.of(session.subscriptions())));
    }

    int size() {
        return names.size();
    }

    long heldBytes() {
        return heldBytes;
    }

    void clear() {
        names.clear();
        heldBytes = 0;
    }
}
