package io.tenure.api.etcd.lock;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Caller;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Writes the keys of Lock and Campaign calls, and deletes those of calls that have given up. A key that stayed would
 * get the lock, and nobody would release it.
 */
public final class ContenderKeys {
    private static final int RETRY_MILLIS = 1_000;

    private final LocalNode node;
    private final Headers headers;
    private int count;
    private Runnable whenNoneIsLeft = () -> {};

    public ContenderKeys(LocalNode node, Headers headers) {
        this.node = node;
        this.headers = headers;
    }

    /** Runs a task whenever all calls have won or left. */
    public void whenNoneIsLeft(Runnable task) {
        whenNoneIsLeft = task;
        if (count == 0) {
            task.run();
        }
    }

    /** Begins one call's use of the key that {@code put} writes. It must end with {@code keep} or {@code leave}. */
    Contender begin(Call call, KeyStep put, Consumer<EtcdException> onFailure) {
        count++;
        return new Contender(call, put, onFailure);
    }

    /** One call's part in a key. It writes only while no call can hold the lock, so it may delete what it wrote. */
    final class Contender {
        private final Caller caller;
        private final KeyStep put;
        private final Consumer<EtcdException> onFailure;
        private final Runnable releaseMemory;

        private long writtenAt;
        private boolean isWriting;
        private boolean isLeaving;

        private Contender(Call call, KeyStep put, Consumer<EtcdException> onFailure) {
            this.put = put;
            this.onFailure = onFailure;
            caller = call.caller();
            releaseMemory = call.keepMemory();
        }

        /** The revision of this call's write, or 0. */
        long writtenAt() {
            return writtenAt;
        }

        /** Creates the key unless it exists, and continues with a revision that serializable reads will cover. */
        void create(LongConsumer then) {
            write(List.of(isCreatedAt(put.getKey(), 0)), then);
        }

        /** Like {@link #create}, but it rewrites an earlier call's key, if that still waits behind {@code previous}. */
        void takeOver(Kv own, Kv previous, LongConsumer then) {
            write(
                    List.of(
                            isCreatedAt(own.getKey(), own.getCreateRevision()),
                            isCreatedAt(previous.getKey(), previous.getCreateRevision())),
                    then);
        }

        private void write(List<KeyCondition> conditions, LongConsumer then) {
            TransactionRequest write = TransactionRequest.newBuilder()
                    .addSteps(KeyStep.newBuilder()
                            .setKind(StepKind.IF)
                            .addAllConditions(conditions)
                            .setThenCount(1))
                    .addSteps(put)
                    .build();
            isWriting = true;
            node.transact(caller, write, LocalNode.TIMEOUT_MILLIS, result -> {
                if (result instanceof Result.Failed failed) {
                    onFailure.accept(EtcdException.of(failed));
                    findOutcome(write, failed.writeId(), failed);
                } else if (result instanceof Result.Evaluated done) {
                    onOutcome(done);
                    if (!done.reply().getHeld()) {
                        onFailure.accept(EtcdException.leaseNotFound());
                    } else if (!isLeaving) {
                        then.accept(headers.at(done.index()).getRevision());
                    }
                }
            });
        }

        /** Only the write's own result tells its key from one with which a retry of the client holds the lock. */
        private void findOutcome(TransactionRequest write, WriteId id, Result last) {
            if (id != null && last instanceof Result.Failed failed && !isFinal(failed.refusal())) {
                node.schedule(
                        RETRY_MILLIS,
                        () -> node.retry(
                                caller, write, id, LocalNode.TIMEOUT_MILLIS, result -> findOutcome(write, id, result)));
            } else {
                onOutcome(last);
            }
        }

        private void onOutcome(Result result) {
            isWriting = false;
            if (result instanceof Result.Evaluated done && done.reply().getChanged()) {
                writtenAt = done.index();
            }
            if (isLeaving) {
                delete();
            }
        }

        /** The call has won. */
        void keep() {
            end();
        }

        /** Deletes the key, unless another call has written it last. */
        void leave() {
            isLeaving = true;
            if (!isWriting) {
                delete();
            }
        }

        /** The port does it, because the caller may have lost its rights. It tries until a leader responds. */
        private void delete() {
            if (writtenAt == 0) {
                end();
                return;
            }
            TransactionRequest delete = TransactionRequest.newBuilder()
                    .addConditions(
                            KeyCondition.newBuilder().setKey(put.getKey()).setRevision(writtenAt))
                    .addSteps(KeyStep.newBuilder().setKind(StepKind.DELETE).setKey(put.getKey()))
                    .build();
            node.transact(Barriers.PORT, delete, LocalNode.TIMEOUT_MILLIS, result -> {
                if (result instanceof Result.Evaluated) {
                    end();
                } else {
                    node.schedule(RETRY_MILLIS, this::delete);
                }
            });
        }

        private void end() {
            releaseMemory.run();
            if (--count == 0) {
                whenNoneIsLeft.run();
            }
        }
    }

    /** Whether no later retry could learn the outcome either. */
    private static boolean isFinal(Outcome refusal) {
        return switch (refusal) {
            case DENIED, INVALID, SESSION_EXPIRED, NUMBER_TOO_OLD -> true;
            default -> false;
        };
    }

    private static KeyCondition isCreatedAt(ByteString key, long revision) {
        return KeyCondition.newBuilder()
                .setKey(key)
                .setComparison(Comparison.newBuilder()
                        .setField(Comparison.Field.CREATE_REVISION)
                        .setOperator(Comparison.Operator.EQUAL)
                        .setNumber(revision))
                .build();
    }
}
