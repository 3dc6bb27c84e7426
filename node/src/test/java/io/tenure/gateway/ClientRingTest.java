package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.model.request.Query;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.storage.entry.Operation;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ClientRingTest {
    /** The ring never clears its memory, so the bytes of old records must not be taken for new ones. */
    @Test
    void requestsArriveOnceAndInOrderOverManyWraps() {
        Random random = new Random(1);
        ClientRing ring = new ClientRing(4096, 256);
        Reads reads = new Reads();
        long offered = 0;
        while (offered < 100_000) {
            for (int i = random.nextInt(40);
                    i > 0 && ring.offerRead(offered, ReadMode.forNumber(0), 0, keyOf(offered));
                    i--) {
                offered++;
            }
            ring.drain(reads, random.nextInt(40));
            assertThat(reads.count).isLessThanOrEqualTo(offered);
        }
        while (!ring.isEmpty()) {
            ring.drain(reads, 40);
        }
        assertThat(reads.count).isEqualTo(offered);
    }

    @Test
    void largeWritesAndTransactionsLeaveRoomForSmallOnes() {
        ClientRing ring = new ClientRing(8 << 20, 500_000);
        for (int bytes : List.of(500_000, 5_000)) {
            Write write = new Write();
            write.begin(Operation.SET, 1, 1, 1);
            write.value().wrap(new byte[bytes]);
            ClientRequest.Builder transaction = ClientRequest.newBuilder();
            transaction.getTransactionBuilder().addStepsBuilder().setValue(ByteString.copyFrom(new byte[bytes]));

            assertThat(bytes
                            * LongStream.range(0, 10_000)
                                    .takeWhile(i -> ring.offerWrite(i, write, 0))
                                    .count())
                    .isGreaterThan(1 << 20);
            assertThat(bytes
                            * LongStream.range(0, 10_000)
                                    .takeWhile(i -> ring.offer(i, transaction.build()))
                                    .count())
                    .isGreaterThan(1 << 20);
        }
    }

    @Test
    void stepsWithoutAKeyCountAsTheyAreAfterParsing() {
        ClientRing ring = new ClientRing(8 << 20, 500_000);
        KeyStep keyless = KeyStep.newBuilder().setKind(StepKind.IF).build();
        ClientRequest.Builder request = ClientRequest.newBuilder();
        request.getTransactionBuilder().addAllSteps(Collections.nCopies(10_000, keyless));

        long queued = LongStream.range(0, 1_000)
                .takeWhile(i -> ring.offer(i, request.build()))
                .count();

        // Each takes a megabyte.
        assertThat(queued).isBetween(1L, 8L);
    }

    private static byte[] keyOf(long ticket) {
        byte[] key = new byte[(int) (ticket * 31 % 251)];
        Arrays.fill(key, (byte) ticket);
        return key;
    }

    private static final class Reads implements ClientRing.Handler {
        private long count;

        @Override
        public void onRead(long ticket, ReadMode mode, long leastIndex, Query query) {
            assertThat(ticket).isEqualTo(count++);
            assertThat(((Query.Keys) query).keys().get(0)).isEqualTo(keyOf(ticket));
        }

        @Override
        public void onWrite(long ticket, Write write, long usersVersion) {
            throw new AssertionError(ticket);
        }

        @Override
        public void onTransaction(long ticket, TransactionRequest transaction, long usersVersion) {
            throw new AssertionError(ticket);
        }

        @Override
        public void onAwaitApplied(long ticket, long index) {
            throw new AssertionError(ticket);
        }

        @Override
        public void onOpenSession(long ticket, int owner) {
            throw new AssertionError(ticket);
        }
    }
}
