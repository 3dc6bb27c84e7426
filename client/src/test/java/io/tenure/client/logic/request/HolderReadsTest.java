package io.tenure.client.logic.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.StatusRequest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the routing of reads to followers that hold a read lease (holders). Node 0 is the leader. */
final class HolderReadsTest {
    private final LogicScript script = new LogicScript(1);
    private List<ByteString> prefixes = List.of();

    @ParameterizedTest
    @CsvSource({"config/a, FOLLOWER", "config, LEASE", "other, LEASE"})
    void aReadLeaseHolderGetsOnlyReadsWithinItsLeasedPrefixes(String key, ReadMode mode) {
        prefixes = List.of(ByteString.copyFromUtf8("config/"));
        learn(Set.of(2), 90, 150, 1);
        script.get(key);
        LogicScript.Sent get = script.next();
        assertThat(get.request().getGet().getMode()).isEqualTo(mode);
        script.done(get);
        script.logic.getMany(
                script.now, List.of(prefixes.get(0), ByteString.copyFromUtf8(key)), ReadMode.LEASE, Long.MAX_VALUE);
        script.pass(0);
        assertThat(script.next().request().getGetMany().getMode()).isEqualTo(mode);
    }

    @ParameterizedTest
    @CsvSource({
        "a/, a0, FOLLOWER",
        "a/b, a/c, FOLLOWER",
        "a, a0, LEASE",
        "a/, a00, LEASE",
        "a/, , LEASE",
        "a/, c/x, LEASE"
    })
    void aReadLeaseHolderGetsOnlyScansWithinOneLeasedPrefix(String start, String end, ReadMode mode) {
        prefixes = List.of(ByteString.copyFromUtf8("a/"), ByteString.copyFromUtf8("c/"));
        learn(Set.of(2), 90, 150, 1);
        KeySpan.Builder span = KeySpan.newBuilder().setStart(ByteString.copyFromUtf8(start));
        if (end != null) {
            span.setEnd(ByteString.copyFromUtf8(end));
        }
        ScanRequest.Builder scan = ScanRequest.newBuilder().setSpan(span).setMode(ReadMode.LEASE);
        script.logic.readSpan(
                script.now, ClientRequest.newBuilder().setScan(scan).build(), Long.MAX_VALUE);
        script.pass(0);
        assertThat(script.next().request().getScan().getMode()).isEqualTo(mode);
    }

    @Test
    void aDefaultReadGoesToTheNearestReadLeaseHolderEvenIfAnotherNodeIsNearer() {
        learn(Set.of(2), 90, 1, 20);
        script.get("a");
        LogicScript.Sent sent = script.next();
        assertThat(sent.node()).isEqualTo(2);
        assertThat(sent.request().getGet().getMode()).isEqualTo(ReadMode.FOLLOWER);
    }

    @Test
    void aReadLeaseHolderThatIsNoNearerThanTheLeaderIsNotUsed() {
        learn(Set.of(1, 2), 5, 5, 20);
        script.get("a");
        assertThat(script.next().request().getGet().getMode()).isEqualTo(ReadMode.LEASE);
    }

    @Test
    void aReadThatTheReadLeaseHolderCannotServeGoesToTheNextNode() {
        learn(Set.of(2), 90, 150, 1);
        long read = script.get("a");
        script.answer(script.next(), LogicScript.reply(2, Outcome.NOT_CURRENT));
        LogicScript.Sent again = script.next();
        assertThat(again.node()).isZero();
        script.done(again);
        assertThat(script.results.get(read)).isInstanceOf(Result.Found.class);
    }

    @Test
    void aQuorumReadNeverGoesToAReadLeaseHolder() {
        learn(Set.of(2), 90, 150, 1);
        script.logic.get(script.now, ByteString.EMPTY, false, ReadMode.QUORUM, 0, Long.MAX_VALUE);
        script.pass(0);
        assertThat(script.next().request().getGet().getMode()).isEqualTo(ReadMode.QUORUM);
    }

    /** Lets the client learn which nodes hold read leases, and measure these round-trip times. */
    private void learn(Set<Integer> holders, long... roundTripMillis) {
        for (int round = 0; round < 2; round++) {
            for (int node = 0; node < 3; node++) {
                script.logic.status(
                        script.now,
                        LogicScript.ADDRESSES.get(node),
                        StatusRequest.getDefaultInstance(),
                        Long.MAX_VALUE);
                script.pass(0);
                script.pass(roundTripMillis[node]);
                script.answer(script.next(), status(node, Set.of()));
            }
        }
        script.logic.status(
                script.now, LogicScript.ADDRESSES.get(0), StatusRequest.getDefaultInstance(), Long.MAX_VALUE);
        script.pass(roundTripMillis[0]);
        script.answer(script.next(), status(0, holders));
        // Trigger the periodic round-trip measurement now, so that its probes do not precede the test's first read.
        script.logic.get(script.now, ByteString.EMPTY, false, ReadMode.SESSION, 0, Long.MAX_VALUE);
        script.pass(0);
        List.copyOf(script.sent).stream()
                .filter(sent -> sent.request().hasGet())
                .forEach(script::done);
        script.sent.clear();
    }

    private ClientReply.Builder status(int node, Set<Integer> holders) {
        NodeStatus.Builder status = NodeStatus.newBuilder()
                .setNodeId(node)
                .setLeaderId(0)
                .setConfigurationIndex(5)
                .setNextNodeId(3);
        for (int id = 0; id < 3; id++) {
            status.addMembers(Member.newBuilder()
                    .setNodeId(id)
                    .setClientAddress(LogicScript.ADDRESSES.get(id))
                    .addAllReadLeasePrefixes(prefixes)
                    .setReadLease(holders.contains(id)));
        }
        return LogicScript.reply(node, Outcome.DONE).setLeaderId(0).setStatus(status);
    }
}
