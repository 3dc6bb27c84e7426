package io.tenure.redis;

import io.netty.buffer.ByteBuf;
import io.tenure.entry.KeyValue;
import io.tenure.protocol.Limits;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The commands of one connection, from bytes to bytes, in their order. One batch or job is under way at a time; what arrives meanwhile
 * is the next batch. A GET with nothing before it is answered by the lease, without a plan. Knows nothing of sockets.
 */
final class Conversation {
    /** Before other connections, peers and timers have their turn. */
    private static final int COMMANDS_A_SLICE = 4096;

    private static final int BYTES_A_SLICE = 1 << 20;

    /** Why {@link #work} has ended. */
    enum State {
        /** All that is whole has been answered. */
        WANTS_BYTES,
        /** An answer is under way; {@code onAnswered} is run when it is written. */
        WAITS,
        /** There is more to do. */
        YIELDS,
        /** The connection is to be closed once the answers have left. */
        ENDED
    }

    private final Session session;
    private final RedisPort port;
    private final RequestReader reader;
    private final Supplier<ByteBuf> out;
    private final Consumer<Throwable> onAnswered;
    private final Consumer<Reply> write = this::write;
    private final Consumer<byte[]> writeFound = this::writeFound;

    /** To be sent before anything else; more than one after a batch was split. */
    private final ArrayDeque<Batch> batches = new ArrayDeque<>(1);

    /** Was read, and did not fit the batch before it. */
    private Task next;

    private boolean isWaiting;
    private long readBytes;

    /**
     * Makes it.
     *
     * @param out gives the buffer that answers are added to
     * @param onAnswered takes null, or a defect because of which the connection can't go on
     */
    Conversation(Session session, Supplier<ByteBuf> out, Consumer<Throwable> onAnswered) {
        this.session = session;
        this.port = session.port();
        this.out = out;
        this.onAnswered = onAnswered;
        reader = new RequestReader(Math.max(Limits.KEY_BYTES_MAX, port.valueBytesMax()), port.commandBytesMax());
    }

    /** What it keeps of the commands that it has read. */
    long heldBytes() {
        return readBytes + session.multi().heldBytes();
    }

    /** Goes on, with what has arrived. */
    State work(ByteBuf in) {
        for (int commands = 0; !isWaiting; commands++) {
            if (session.hasQuit || port.isDraining()) {
                return State.ENDED;
            }
            if (commands == COMMANDS_A_SLICE || (commands > 0 && out.get().readableBytes() >= BYTES_A_SLICE)) {
                return State.YIELDS;
            }
            if (!batches.isEmpty()) {
                send(batches.poll());
            } else if (!beginNext(in)) {
                return State.WANTS_BYTES;
            }
        }
        return State.WAITS;
    }

    /** False if no command is whole. */
    private boolean beginNext(ByteBuf in) {
        Task task = next;
        next = null;
        if (task == null) {
            readBytes = 0;
            try {
                Request request = read(in);
                if (request == null || answerAtOnce(request)) {
                    return request != null;
                }
                task = plan(request);
            } catch (ProtocolException e) {
                task = lastWords(e.getMessage());
            }
        }
        if (task instanceof Task.Job job) {
            run(job);
        } else if (((Plan) task).needsData()) {
            send(gather((Plan) task, in));
        } else {
            write(((Plan) task).reply(Results.NONE));
        }
        return true;
    }

    private Request read(ByteBuf in) throws ProtocolException {
        Request request = reader.next(in);
        if (request != null) {
            port.onCommandRead();
        }
        return request;
    }

    private boolean answerAtOnce(Request request) {
        byte[] name = request.array(0);
        boolean isGet = request.count() == 2
                && name.length == 3
                && (name[0] | ' ') == 'g'
                && (name[1] | ' ') == 'e'
                && (name[2] | ' ') == 't';
        return isGet
                && !session.multi().isOpen()
                && !session.onlyListens()
                && request.array(1).length <= Limits.KEY_BYTES_MAX
                && port.node()
                        .gateway()
                        .readAtOnce(request.array(1), session.writtenIndex(), session.stalenessMillisMax(), writeFound);
    }

    private Task plan(Request request) {
        readBytes += request.heldBytes();
        String name = request.word(0);
        // A web page can have a browser send a request here, whose body would be taken for commands.
        return name.equals("post") || name.equals("host:")
                ? lastWords("ERR this is the port for Redis clients, not that for HTTP")
                : port.commands().plan(session, request);
    }

    private Task lastWords(String error) {
        return Task.inTurn(() -> {
            session.hasQuit = true;
            return new Reply.Failure(error);
        });
    }

    private Batch gather(Plan first, ByteBuf in) {
        Batch batch = new Batch(session);
        next = first;
        while (next instanceof Plan plan && batch.add(plan)) {
            try {
                Request request = readBytes < BYTES_A_SLICE ? read(in) : null;
                next = request == null ? null : plan(request);
            } catch (ProtocolException e) {
                next = lastWords(e.getMessage());
            }
        }
        return batch;
    }

    private void send(Batch batch) {
        await(batch.send(), result -> {
            if (batch.mustBeSplit(result)) {
                List<Batch> halves = batch.halves();
                batches.addFirst(halves.get(1));
                batches.addFirst(halves.get(0));
            } else {
                batch.answer(result, write);
            }
        });
    }

    private void run(Task.Job job) {
        try {
            await(job.run().exceptionally(Conversation::asReply), write);
        } catch (CommandException e) {
            write(e.reply());
        }
    }

    private static Reply asReply(Throwable thrown) {
        if (thrown.getCause() instanceof CommandException refused) {
            return refused.reply();
        }
        throw new CompletionException(thrown);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Whatever is thrown goes to onAnswered.
    private <T> void await(CompletableFuture<T> answer, Consumer<T> then) {
        if (answer.isDone()) {
            then.accept(answer.join());
            return;
        }
        isWaiting = true;
        answer.thenAccept(then).whenComplete((done, thrown) -> {
            isWaiting = false;
            onAnswered.accept(thrown);
        });
    }

    private void write(Reply reply) {
        if (!session.isClosed()) {
            reply.write(out.get(), session.isResp3);
        }
    }

    private void writeFound(byte[] keyValue) {
        if (keyValue == null) {
            write(Reply.NULL);
        } else {
            Reply.writeBulk(out.get(), keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue));
        }
    }
}
