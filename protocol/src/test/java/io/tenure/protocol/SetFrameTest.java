package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ForwardedCaller;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SetBatch;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hand-written fast paths must parse and encode exactly as the protobuf code for {@code client.proto} does. */
class SetFrameTest {
    private final Random random = new Random(1);
    private final SetFrame set = new SetFrame();

    @Test
    void aPlainWriteIsParsedAsProtobufParsesIt() {
        for (int i = 0; i < 20_000; i++) {
            ClientRequest request = request(text(random.nextInt(40)), text(random.nextInt(300)));
            byte[] bytes = request.toByteArray();
            assertThat(read(bytes, bytes.length)).isTrue();
            assertThat(toRequest(set)).isEqualTo(request);
            assertThat(toRequest(set.copy())).isEqualTo(request);
        }
    }

    @Test
    void aCompareAndSetIsParsedAsProtobufParsesIt() {
        for (int i = 0; i < 20_000; i++) {
            ClientRequest request =
                    ifRevision(number() & Long.MAX_VALUE, request(text(random.nextInt(40)), text(random.nextInt(300))));
            assertThat(read(request)).isTrue();
            assertThat(toRequest(set.copy())).isEqualTo(request);
        }
    }

    @Test
    void noOtherTransactionIsMistakenForACompareAndSet() {
        TransactionRequest plain = ifRevision(7, request("key", "value")).getTransaction();
        KeyCondition condition = plain.getConditions(0);
        KeyStep step = plain.getSteps(0);
        for (TransactionRequest.Builder other : List.of(
                plain.toBuilder().setResent(true),
                plain.toBuilder().clearConditions(),
                plain.toBuilder().clearSteps(),
                plain.toBuilder().addConditions(condition),
                plain.toBuilder().addSteps(step),
                plain.toBuilder().setConditions(0, condition.toBuilder().setRevision(-1)),
                plain.toBuilder().setConditions(0, condition.toBuilder().setRevisionAtMost(7)),
                plain.toBuilder().setConditions(0, condition.toBuilder().setKey(step.getValue())),
                plain.toBuilder().setSteps(0, step.toBuilder().setKind(StepKind.APPEND)),
                plain.toBuilder().setSteps(0, step.toBuilder().setMillisLater(0)),
                plain.toBuilder().setSteps(0, step.toBuilder().setReturnPrevious(true)),
                plain.toBuilder().setSteps(0, step.toBuilder().addConditions(condition)))) {
            assertThat(read(ClientRequest.newBuilder().setTransaction(other).build()))
                    .as("%s", other)
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {SetFrame.ANY_REVISION, 0, 300})
    void otherRequestsFallBackToProtobuf(long revision) throws Exception {
        byte[] good = ifRevision(revision, request("key", "value")).toByteArray();
        assertThat(read(ClientRequest.newBuilder()
                        .setId(1)
                        .setGet(GetRequest.newBuilder())
                        .build()))
                .isFalse();
        ByteString notText = ByteString.copyFrom(new byte[] {'a', (byte) 0xc3});
        assertThat(read(request("kéy", "välue"))).isTrue();
        assertThat(read(ClientRequest.newBuilder()
                        .setSet(SetRequest.newBuilder().setKey(notText))
                        .build()))
                .isFalse();
        assertThat(read(ClientRequest.newBuilder()
                        .setSet(SetRequest.newBuilder().setValue(notText))
                        .build()))
                .isFalse();
        assertThat(read(new byte[0], 0)).isFalse();
        assertCorruptCopiesAreReadLikeMessages(good);
    }

    @Test
    void aBatchIsParsedAsProtobufParsesIt() throws Exception {
        for (int count = 2; count <= Limits.BATCH_WRITES_MAX; count++) {
            ClientRequest request = batch(2 * count, 200);
            assertThat(read(request)).isTrue();
            assertThat(toRequest(set.copy())).isEqualTo(request);
        }
        assertCorruptCopiesAreReadLikeMessages(batch(8, 4).toByteArray());
    }

    @Test
    void aBatchBeyondItsLimitsFallsBackToProtobuf() {
        assertThat(List.of(batch(0, 5), batch(3, 5), batch(130, 5), batch(100, 2000)))
                .noneMatch(this::read);
    }

    private ClientRequest batch(int texts, int lengthMax) {
        SetBatch.Builder batch = SetBatch.newBuilder()
                .setSession(number())
                .setBirthIndex(number())
                .setFirstNumber(number());
        for (int i = 0; i < texts; i++) {
            batch.addKeysAndValues(ByteString.copyFromUtf8(text(random.nextInt(lengthMax))));
        }
        return ClientRequest.newBuilder()
                .setId(number())
                .setSetBatch(batch)
                .setConfirmingNode(random.nextInt(3))
                .setSentMillis(number())
                .build();
    }

    private void assertCorruptCopiesAreReadLikeMessages(byte[] good) throws Exception {
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = good.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length + 1) : bytes.length;
            if (read(bytes, length)) {
                assertThat(toRequest(set))
                        .isEqualTo(withoutBatchOfOne(ClientRequest.parseFrom(ByteString.copyFrom(bytes, 0, length))));
            }
        }
    }

    @Test
    void theResponseToAWriteMatchesTheProtobufEncoding() {
        for (int i = 0; i < 20_000; i++) {
            ClientReply reply = ClientReply.newBuilder()
                    .setId(number())
                    .setOutcome(Outcome.DONE)
                    .setNodeId(random.nextInt(5))
                    .setTerm(number() - 1)
                    .setLeaderId(random.nextInt(5) - 1)
                    .setIndex(number())
                    .setFollowing(random.nextInt(3))
                    .build();
            ByteBuf written = Unpooled.buffer();
            WrittenFrame.append(
                    written,
                    reply.getId(),
                    reply.getNodeId(),
                    reply.getTerm(),
                    reply.getLeaderId(),
                    reply.getIndex(),
                    reply.getFollowing() + 1);
            ByteBuf expected = Frames.encode(reply, Unpooled.buffer().alloc());
            assertThat(written).isEqualTo(expected);
            expected.release();
        }
    }

    @Test
    void theResponseToAConditionalSetMatchesTheProtobufEncoding() {
        for (int i = 0; i < 20_000; i++) {
            long index = number();
            long timeMillis = number();
            ClientReply reply = ClientReply.newBuilder()
                    .setId(number())
                    .setOutcome(Outcome.DONE)
                    .setNodeId(1)
                    .setTerm(2)
                    .setLeaderId(3)
                    .setIndex(index)
                    .setTransaction(TransactionReply.newBuilder()
                            .setHeld(true)
                            .setChanged(true)
                            .setSettled(true)
                            .addSteps(StepReply.newBuilder().setChanged(true).setRevision(index))
                            .setTimeMillis(timeMillis))
                    .build();
            ByteBuf written = Unpooled.buffer();
            WrittenFrame.appendJudgedSet(written, reply.getId(), 1, 2, 3, index, timeMillis);
            ByteBuf expected = Frames.encode(reply, Unpooled.buffer().alloc());
            assertThat(written).isEqualTo(expected);
            expected.release();
        }
    }

    private boolean read(ClientRequest request) {
        byte[] bytes = request.toByteArray();
        return read(bytes, bytes.length);
    }

    private boolean read(byte[] bytes, int length) {
        ByteBuf frame = Unpooled.wrappedBuffer(bytes);
        return SetFrame.begins(frame, 0, length) && set.read(frame, 0, length);
    }

    private static ClientRequest toRequest(SetFrame read) {
        SetBatch.Builder batch = SetBatch.newBuilder()
                .setSession(read.session())
                .setBirthIndex(read.birthIndex())
                .setFirstNumber(read.number());
        for (int i = 0; i < read.count(); i++) {
            batch.addKeysAndValues(ByteString.copyFrom(read.bytes(), read.keyStart(i), read.keyLength(i)));
            batch.addKeysAndValues(ByteString.copyFrom(read.bytes(), read.valueStart(i), read.valueLength(i)));
        }
        ClientRequest.Builder request =
                ClientRequest.newBuilder().setId(read.id()).setSetBatch(batch).setSentMillis(read.sentMillis());
        if (read.confirmingNode() != SetFrame.NO_NODE) {
            request.setConfirmingNode(read.confirmingNode());
        }
        return ifRevision(read.revision(), withoutBatchOfOne(request.build()));
    }

    private static ClientRequest withoutBatchOfOne(ClientRequest request) {
        SetBatch batch = request.getSetBatch();
        return batch.getKeysAndValuesCount() != 2
                ? request
                : request.toBuilder()
                        .setSet(SetRequest.newBuilder()
                                .setSession(batch.getSession())
                                .setBirthIndex(batch.getBirthIndex())
                                .setNumber(batch.getFirstNumber())
                                .setKey(batch.getKeysAndValues(0))
                                .setValue(batch.getKeysAndValues(1)))
                        .build();
    }

    private static ClientRequest ifRevision(long revision, ClientRequest plain) {
        SetRequest write = plain.getSet();
        return revision == SetFrame.ANY_REVISION
                ? plain
                : plain.toBuilder()
                        .setTransaction(Transactions.compareAndSet(write.getKey(), revision, write.getValue())
                                .setSession(write.getSession())
                                .setBirthIndex(write.getBirthIndex())
                                .setNumber(write.getNumber()))
                        .build();
    }

    /** The fast path would check such writes with the rights of the forwarding node. */
    @Test
    void aBatchWithForwardedCallersNeverTakesTheFastPath() {
        ByteString text = ByteString.copyFromUtf8("a");
        SetBatch.Builder batch = SetBatch.newBuilder()
                .addKeysAndValues(text)
                .addKeysAndValues(text)
                .addCallers(ForwardedCaller.getDefaultInstance());
        byte[] frame = ClientRequest.newBuilder().setSetBatch(batch).build().toByteArray();
        assertThat(new SetFrame().read(Unpooled.wrappedBuffer(frame), 0, frame.length))
                .isFalse();
    }

    private ClientRequest request(String key, String value) {
        return ClientRequest.newBuilder()
                .setId(number())
                .setSet(SetRequest.newBuilder()
                        .setSession(random.nextBoolean() ? random.nextLong() : 0)
                        .setBirthIndex(number())
                        .setNumber(number())
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    /** Returns a number of random bit length, which is often 0. */
    private long number() {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(64);
    }

    private String text(int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append((char) random.nextInt(128));
        }
        return text.toString();
    }
}
