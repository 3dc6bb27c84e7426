package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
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

/** What is read and written by hand is what the messages of {@code client.proto} are. */
class SetFrameTest {
    private final Random random = new Random(1);
    private final SetFrame set = new SetFrame();

    @Test
    void aPlainWriteIsReadAsTheMessageWouldBe() {
        for (int i = 0; i < 20_000; i++) {
            ClientRequest request = request(text(random.nextInt(40)), text(random.nextInt(300)));
            byte[] bytes = request.toByteArray();
            assertThat(set.read(bytes, bytes.length)).isTrue();
            assertThat(again(set)).isEqualTo(request);
            assertThat(again(set.copy())).isEqualTo(request);
        }
    }

    @Test
    void soIsACompareAndSet() {
        for (int i = 0; i < 20_000; i++) {
            ClientRequest request =
                    onlyAt(number() & Long.MAX_VALUE, request(text(random.nextInt(40)), text(random.nextInt(300))));
            assertThat(read(request)).isTrue();
            assertThat(again(set.copy())).isEqualTo(request);
        }
    }

    @Test
    void noOtherTransactionIsTakenForOne() {
        TransactionRequest plain = onlyAt(7, request("key", "value")).getTransaction();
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
    void everythingElseIsLeftToTheMessages(long revision) throws Exception {
        byte[] good = onlyAt(revision, request("key", "value")).toByteArray();
        assertThat(read(ClientRequest.newBuilder()
                        .setId(1)
                        .setGet(GetRequest.newBuilder())
                        .build()))
                .isFalse();
        assertThat(read(request("kéy", "value"))).isFalse();
        assertThat(read(request("key", "välue"))).isFalse();
        assertThat(set.read(new byte[0], 0)).isFalse();
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = good.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length + 1) : bytes.length;
            if (set.read(bytes, length)) {
                assertThat(again(set)).isEqualTo(ClientRequest.parseFrom(ByteString.copyFrom(bytes, 0, length)));
            }
        }
    }

    @Test
    void theAnswerToAWriteIsTheMessageByteForByte() {
        for (int i = 0; i < 20_000; i++) {
            ClientReply reply = ClientReply.newBuilder()
                    .setId(number())
                    .setOutcome(Outcome.DONE)
                    .setNodeId(random.nextInt(5))
                    .setTerm(number() - 1)
                    .setLeaderId(random.nextInt(5) - 1)
                    .setIndex(number())
                    .build();
            ByteBuf written = Unpooled.buffer();
            WrittenFrame.append(
                    written, reply.getId(), reply.getNodeId(), reply.getTerm(), reply.getLeaderId(), reply.getIndex());
            ByteBuf expected = Frames.encode(reply, Unpooled.buffer().alloc());
            assertThat(written).isEqualTo(expected);
            expected.release();
        }
    }

    @Test
    void soIsTheAnswerToASetThatWasJudged() {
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
        return set.read(bytes, bytes.length);
    }

    private static ClientRequest again(SetFrame read) {
        ByteString bytes = ByteString.copyFrom(read.bytes(), 0, read.keyLength() + read.valueLength());
        ClientRequest plain = ClientRequest.newBuilder()
                .setId(read.id())
                .setSet(SetRequest.newBuilder()
                        .setSession(read.session())
                        .setBirthIndex(read.birthIndex())
                        .setNumber(read.number())
                        .setKey(bytes.substring(0, read.keyLength()))
                        .setValue(bytes.substring(read.keyLength())))
                .build();
        return onlyAt(read.revision(), plain);
    }

    private static ClientRequest onlyAt(long revision, ClientRequest plain) {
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

    /** Of any length, often 0. */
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
