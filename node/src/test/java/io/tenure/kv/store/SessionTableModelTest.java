package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tenure.kv.store.SessionTable.Answer;
import io.tenure.model.request.Receipt;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.snapshot.SampleHeaders;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares a small table with its whole log, through truncations, snapshots and changes of the limits. */
final class SessionTableModelTest {
    private static final int SEEDS = Integer.getInteger("seeds", 200);
    private static final int STEPS = 600;

    @Test
    void aForgottenIdIsNeverNew() {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThatCode(new Model(seed)::run).as("seed %d", seed).doesNotThrowAnyException();
        }
    }

    private record Id(int session, long number) {}

    private record Write(Id id, long birthIndex, boolean hasReceipt) {}

    private static final class Model {
        /** The index of the upgrade to format 2. The writes follow it. */
        private static final int BASE = 1;

        private final SplittableRandom random;
        private final List<Write> log = new ArrayList<>();
        private final Set<Id> logged = new HashSet<>();
        private final long[] highest;
        private int committed = BASE;
        private SnapshotHeader header = headerOf(0, 0);
        private List<SessionRecord> records = List.of();
        private SessionTable table;
        private long slotsMax;
        private int windowMin = Integer.MAX_VALUE;

        Model(int seed) {
            random = new SplittableRandom(seed);
            highest = new long[random.nextInt(3, 8)];
            highest[1] = random.nextBoolean() ? 0 : Long.MAX_VALUE - 1_000;
        }

        void run() {
            restart();
            for (int step = 0; step < STEPS; step++) {
                int choice = random.nextInt(100);
                if (choice == 0) {
                    restart();
                } else if (choice < 3) {
                    header = headerOf(table.evictedUpTo(), table.tagsLostUpTo());
                    records = table.recordsUpTo(committed);
                } else if (choice < 6) {
                    truncate(random.nextInt(committed, lastIndex() + 1));
                } else if (choice < 25) {
                    committed = random.nextInt(committed, lastIndex() + 1);
                    table.onCommit(committed);
                } else {
                    write();
                }
                check();
            }
        }

        private SnapshotHeader headerOf(long evictedUpTo, long tagsLostUpTo) {
            return SampleHeaders.of(new EntryId(committed, 0), 0, Math.min(evictedUpTo, committed), tagsLostUpTo);
        }

        /** The snapshot may be old, so it must not have changed with the table whose arrays it shares. */
        private void restart() {
            slotsMax = random.nextInt(60, 900);
            table = new SessionTable(random.nextInt(2, 20), random.nextInt(10, 300), slotsMax);
            windowMin = Math.min(windowMin, table.window());
            table.reset(header);
            records.forEach(table::restore);
            for (int index = (int) header.last().index() + 1; index <= lastIndex(); index++) {
                append(index);
                table.onCommit(Math.min(index, committed));
            }
        }

        /** Also appends what this table would refuse, as a leader that remembers more does. */
        private void write() {
            int session = 1 + random.nextInt(1 + random.nextInt(highest.length - 1));
            long jump = random.nextInt(4) > 0 ? 1 : random.nextInt(-100, 30);
            Id id = new Id(session, highest[session] + jump);
            if (id.number() < 1 || !logged.add(id)) {
                return;
            }
            Answer answer = table.lookup(session, committed, id.number());
            assertThat(answer).isNotEqualTo(Answer.FOUND);
            assertThat(jump > 0 && answer == Answer.NUMBER_TOO_OLD).isFalse();
            highest[session] = Math.max(highest[session], id.number());
            log.add(new Write(id, committed, session % 2 == 0 && random.nextBoolean()));
            append(lastIndex());
        }

        private void append(int index) {
            Id id = at(index).id();
            long tag = at(index).hasReceipt() ? SessionTag.ofTransaction(id.session(), true) : id.session();
            table.onAppend(index, LineEncoder.set("k", Integer.toString(index), tag, id.number(), 0));
        }

        private void truncate(int lastKept) {
            table.onTruncate(lastKept + 1);
            while (lastIndex() > lastKept) {
                logged.remove(log.remove(log.size() - 1).id());
            }
        }

        private void check() {
            assertThat(table.size() == 1 || table.countSlots() <= slotsMax).isTrue();
            for (int index = BASE + 1; index <= lastIndex(); index++) {
                Write write = at(index);
                Answer answer = table.lookup(
                        write.id().session(), write.birthIndex(), write.id().number());
                if (!isRight(answer, write, index)) {
                    throw new AssertionError(write + " at " + index + " is wrongly " + answer);
                }
            }
        }

        private boolean isRight(Answer answer, Write write, int index) {
            return switch (answer) {
                case NEW -> false;
                case FOUND ->
                    table.foundIndex() == index
                            && table.foundReceipt()
                                    .equals(
                                            write.hasReceipt()
                                                    ? new Receipt(Receipt.Kind.NUMBER, index)
                                                    : Receipt.CHANGED);
                case SESSION_EXPIRED, NUMBER_TOO_OLD ->
                    index <= table.completeAbove()
                            || write.id().number() <= highest[write.id().session()] - windowMin;
            };
        }

        private Write at(int index) {
            return log.get(index - BASE - 1);
        }

        private int lastIndex() {
            return BASE + log.size();
        }
    }
}
