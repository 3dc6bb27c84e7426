package io.tenure.api.etcd.exchange;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.client.logic.value.Result;
import io.tenure.kv.store.Versions;
import io.tenure.protocol.Limits;
import io.tenure.security.Caller;
import io.tenure.security.Needs;
import io.tenure.stage.TurnBudget;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A call with one request and one response, which takes one step at a time. A step fails the call by throwing an
 * {@link EtcdException}. Once the call is over, no step runs, and whatever still waits keeps little memory alive.
 */
public final class Exchange implements Call.Listener, Waiter, WorkTurns.Worker {
    /** A larger response leaves in parts. */
    public static final int WHOLE_BYTES_MAX = Limits.orShrunk(TurnBudget.TURN_BYTES, 128);

    /** The usual size of such a part. */
    public static final int PART_BYTES = Limits.orShrunk(256 << 10, 48);

    /** Protobuf cannot measure a message of 2 GiB. */
    private static final long HELD_BYTES_MAX = 1 << 30;

    private interface Parts {
        /** Sends the next part of a response, and returns its size. */
        int sendNext(long leftBytes, TurnBudget budget);
    }

    private final LocalNode node;
    private final Rights rights;
    private final WorkTurns turns;
    private final EtcdMethod method;
    private final Call call;
    private final BiConsumer<Message, Exchange> firstStep;

    /** What the caller must still be allowed to do after each wait, or null. */
    private Needs needs;

    private Supplier<EtcdException> whenGone = EtcdException::overtaken;
    private LongConsumer afterWait;
    private Runnable whenWritable;
    private Runnable whenOver;
    private Consumer<TurnBudget> nextTurn;
    private long heldBytes;
    private boolean hasWritten;
    private boolean isOver;

    public Exchange(
            LocalNode node,
            Rights rights,
            WorkTurns turns,
            EtcdMethod method,
            Call call,
            BiConsumer<Message, Exchange> firstStep) {
        this.node = node;
        this.rights = rights;
        this.turns = turns;
        this.method = method;
        this.call = call;
        this.firstStep = firstStep;
    }

    public Call call() {
        return call;
    }

    public Caller caller() {
        return call.caller();
    }

    @Override
    public void onRequest(Message request) {
        step(() -> firstStep.accept(request, this));
    }

    /** Takes a step if the caller has these rights. They are checked again after each wait for an applied index. */
    public void require(Needs required, Runnable step) {
        needs = required;
        if (rights.allow(caller(), needs)) {
            step.run();
        } else {
            rights.catchUp(then(applied -> step.run()));
        }
    }

    /** Fails the call unless the caller has these rights now. Use it only after a barrier. */
    public void check(Needs required) {
        if (!rights.check(caller(), method, required)) {
            throw EtcdException.denied();
        }
    }

    private void step(Runnable step) {
        try {
            if (!isOver) {
                step.run();
            }
        } catch (EtcdException e) {
            onFailure(e);
        } catch (Versions.GoneException e) {
            onFailure(whenGone.get());
        } catch (RuntimeException e) {
            onFailure(EtcdException.timedOut()); // Any other error would claim that nothing was written.
            node.onBug(e);
        }
    }

    /** Chooses the error for the case that a later step needs changes that have left the ring. */
    public void failWhenGone(Supplier<EtcdException> failure) {
        whenGone = failure;
    }

    /** Turns every later error into "request timed out", because clients take any other for "nothing was written". */
    public void onWritten() {
        hasWritten = true;
    }

    /** Returns the waiter that takes this step at the applied index. */
    public Waiter then(LongConsumer step) {
        afterWait = step;
        return this;
    }

    @Override
    public void onApplied(long revision) {
        step(() -> {
            if (needs != null) {
                check(needs);
            }
            afterWait.accept(revision);
        });
    }

    /**
     * Returns the callback that takes this step if a request to the leader has succeeded. The node holds that request
     * until then, so a client that cancels its calls must not get their memory back earlier.
     */
    public <T extends Result> Consumer<Result> onResult(Class<T> type, Consumer<T> step) {
        Runnable releaseMemory = call.keepMemory();
        return result -> {
            releaseMemory.run();
            step(() -> {
                if (result instanceof Result.Failed failed) {
                    throw EtcdException.of(failed);
                }
                step.accept(type.cast(result));
            });
        };
    }

    public void later(long delayMillis, Runnable step) {
        node.schedule(delayMillis, () -> step(step));
    }

    /** Takes a step once the client has read enough of what was sent. */
    public void whenWritable(Runnable step) {
        if (call.isWritable()) {
            step.run();
        } else {
            whenWritable = step;
        }
    }

    /** Runs a task once the call has ended or was canceled. */
    public void whenOver(Runnable task) {
        whenOver = task;
    }

    /** Gives a job one budget in each of this call's turns, until it returns that it is done. */
    public void work(Predicate<TurnBudget> job, Runnable then) {
        nextTurn = turnOf(job, then);
        turns.run(caller().address(), this);
    }

    private Consumer<TurnBudget> turnOf(Predicate<TurnBudget> job, Runnable then) {
        return budget -> {
            if (job.test(budget)) {
                then.run();
            } else {
                nextTurn = turnOf(job, then);
                turns.runLater(caller().address(), this);
            }
        };
    }

    @Override
    public void takeTurn(TurnBudget budget) {
        Consumer<TurnBudget> turn = nextTurn;
        nextTurn = null;
        step(() -> turn.accept(budget));
    }

    /** Counts memory for the result until the call is over. A negative number releases it. */
    public void hold(long bytes) {
        heldBytes += bytes;
        if (bytes < 0) {
            call.release(-bytes);
        } else if (bytes > 0 && (heldBytes > HELD_BYTES_MAX || !call.tryHold(bytes))) {
            throw EtcdException.resultTooLarge();
        }
    }

    /** Sends the response and ends the call. A large one leaves in parts, as fast as the client reads. */
    public void respond(Message response) {
        FieldDescriptor list = response.getSerializedSize() <= WHOLE_BYTES_MAX ? null : repeatedField(response);
        if (list == null) {
            call.send(response);
            end(StatusCode.OK, "");
            return;
        }
        if (response instanceof TxnResponse && !call.isJson()) {
            respondEncoded(response);
            return;
        }
        Iterator<?> elements = ((List<?>) response.getField(list)).iterator();
        respondInParts(response.toBuilder().clearField(list).build(), response.getSerializedSize(), budget -> {
            Message.Builder part = response.newBuilderForType();
            for (long bytes = 0; bytes < PART_BYTES && elements.hasNext(); ) {
                Object element = elements.next();
                part.addRepeatedField(list, element);
                bytes += element instanceof Message each ? each.getSerializedSize() : ((ByteString) element).size();
            }
            return part.build();
        });
    }

    private static FieldDescriptor repeatedField(Message response) {
        return response.getDescriptorForType().getFields().stream()
                .filter(FieldDescriptor::isRepeated)
                .findFirst()
                .orElse(null);
    }

    /** Sends a head, and then parts until they total so many bytes together. A part may be empty. */
    public void respondInParts(Message head, long totalBytes, Function<TurnBudget, Message> parts) {
        respondInSteps(head, totalBytes, (leftBytes, budget) -> {
            Message part = parts.apply(budget);
            if (part.getSerializedSize() > 0) {
                call.sendPart(part, part.getSerializedSize() == leftBytes);
            }
            return part.getSerializedSize();
        });
    }

    private void respondEncoded(Message response) {
        EncodedParts parts = new EncodedParts(response, PART_BYTES);
        respondInSteps(parts.head(), response.getSerializedSize(), (leftBytes, budget) -> {
            ByteString part = parts.next();
            call.sendEncoded(part, part.size() == leftBytes);
            return part.size();
        });
    }

    private void respondInSteps(Message head, long totalBytes, Parts parts) {
        if (totalBytes > Integer.MAX_VALUE) {
            throw EtcdException.resultTooLarge();
        }
        call.sendHead(head, totalBytes);
        sendParts(totalBytes - head.getSerializedSize(), parts);
    }

    private void sendParts(long leftBytes, Parts parts) {
        inWritableTurn(budget -> {
            int sentBytes = parts.sendNext(leftBytes, budget);
            budget.spendItem(sentBytes);
            if (sentBytes == leftBytes) {
                end(StatusCode.OK, "");
            } else {
                sendParts(leftBytes - sentBytes, parts);
            }
        });
    }

    /** Takes a step in the next of this call's turns in which the client has read enough of what was sent. */
    public void inWritableTurn(Consumer<TurnBudget> step) {
        nextTurn = budget -> {
            if (call.isWritable()) {
                step.accept(budget);
            } else {
                whenWritable = () -> inWritableTurn(step);
            }
        };
        turns.runLater(caller().address(), this);
    }

    @Override
    public void onWritable() {
        Runnable next = whenWritable;
        whenWritable = null;
        if (next != null) {
            step(next);
        }
    }

    @Override
    public void onFailure(EtcdException failure) {
        EtcdException told = hasWritten ? EtcdException.timedOut() : failure;
        if (!isOver && node.store().versions().hasPushedOut(told.missedRevision())) {
            node.onRingTooSmall();
        }
        end(told.code(), told.getMessage());
    }

    private void end(StatusCode code, String message) {
        call.end(code, message);
        onCancel();
    }

    @Override
    public void onCancel() {
        isOver = true;
        if (whenOver != null) {
            whenOver.run();
            whenOver = null;
        }
        rights.forget(this);
        needs = null;
        afterWait = null;
        whenWritable = null;
        if (nextTurn != null) {
            nextTurn = null;
            turns.forget(caller().address(), this);
        }
    }
}
