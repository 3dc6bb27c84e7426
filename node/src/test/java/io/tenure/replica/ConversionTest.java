package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.config.Settings;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.model.status.Published;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.protocol.tls.Tokens;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.replica.members.FormatConversion;
import io.tenure.replica.users.UserLines;
import io.tenure.replica.users.UserRequests;
import io.tenure.security.Identity;
import io.tenure.security.Users;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.wal.OldLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the nodes of an old cluster do until they have applied the latest storage format. */
final class ConversionTest {
    private final ClusterInMemory cluster = new ClusterInMemory();
    private SessionOpened session;
    private long number;

    @Test
    void aFollowerWritesNoSnapshotBeforeTheConversion() {
        start(1, "snapshots: {everyLogBytes: 1 KiB}", OldLogs.of());
        for (int i = 1; i <= 20; i++) {
            replicate(LineEncoder.set("key", "v".repeat(1000), 5, i, 0));
        }
        assertThat(hasSnapshot()).isFalse();
        assertThat(cluster.node(1).gateway().hasRevisionsAt(22)).isFalse();

        IntStream.rangeClosed(2, Format.LATEST).forEach(next -> replicate(LineEncoder.formatUpgrade(next, 0)));
        replicate(LineEncoder.set("key", "v", 5, 21, 0));
        cluster.await(this::hasSnapshot);
        assertThat(cluster.node(1).gateway().hasRevisionsAt(21)).isFalse();
        assertThat(cluster.node(1).gateway().hasRevisionsAt(27)).isTrue();
    }

    @Test
    void aFollowerOfAnOldLeaderRefusesABackupAndAPurgeAtOnce() {
        start(1, "", OldLogs.of());
        replicate(LineEncoder.set("key", "v", 5, 1, 0));

        ClientRequest.Builder backup =
                ClientRequest.newBuilder().setBackup(BackupRequest.newBuilder().setLeastIndex(2));
        assertThat(cluster.send(1, Identity.ROOT, backup).get().getReason()).contains(StorageFormat.WRITES_NO_SNAPSHOT);
        ClientRequest.Builder purge = ClientRequest.newBuilder()
                .setHistory(HistoryRequest.newBuilder().setPurgeRevision(2));
        PurgeReply reply =
                cluster.send(1, Identity.ROOT, purge).get().getHistory().getPurge();
        assertThat(reply.getState()).isEqualTo(PurgeReply.State.FAILED);
        assertThat(reply.getProblem()).contains(StorageFormat.WRITES_NO_SNAPSHOT);
        assertThat(hasSnapshot()).isFalse();
    }

    @Test
    void transactionsAndChangesOfMembersAndUsersWaitForTheConversion() {
        cluster.filter((from, to, message) -> !(message instanceof Message.AppendEntry append
                && append.entries().stream().anyMatch(Format::isUpgrade)));
        IntStream.range(0, 3).forEach(id -> start(id, "", OldLogs.of("SET key old")));
        Replica leader = cluster.node(cluster.leader());
        cluster.await(() -> leader.raft().log().lastIndex() == 8);
        session = cluster.openSession();
        MembersRequest.Builder update =
                MembersRequest.newBuilder().setUpdate(MemberUpdate.newBuilder().setRegion("eu"));

        assertThat(write(StepKind.DELETE, "key").getOutcome()).isEqualTo(Outcome.BUSY);
        assertThat(ask(update).getMembers().getWaitingFor()).isNotEmpty();
        assertThat(stepsToAddAUser(leader)).isEmpty();
        assertThat(leader.raft().lease()).as("nothing else is missing").isNotNull();
        assertThat(leader.raft().log().lastIndex()).isEqualTo(8);

        cluster.filter((from, to, message) -> true);
        cluster.settle();
        assertThat(stepsToAddAUser(leader)).hasSize(1);
        ask(update);
        assertThat(leader.raft().configuration().position().index()).isEqualTo(9);
        assertThat(write(StepKind.DELETE, "key").getOutcome()).isEqualTo(Outcome.DONE);
    }

    /** The keys are so small that their counts add more than the quarter which a follower tolerates. */
    @Test
    void dataThatOutgrowsItsMemoryByTheConversionRefusesOverwritesButNotDeletions() {
        int keys = 200;
        List<Entry> log = OldLogs.of(
                IntStream.range(0, keys).mapToObj(i -> "SET key" + i + " v").toArray(String[]::new));
        StateMachine unconverted = new StateMachine();
        new Applier(unconverted, () -> 0, null, null, null, null).apply(1, log);
        cluster.limit(new MemoryBounds(unconverted.dataBytes() + keys, Long.MAX_VALUE, 0));
        IntStream.range(0, 3).forEach(id -> start(id, "", log));
        cluster.await(() ->
                IntStream.range(0, 3).allMatch(id -> cluster.node(id).store().hasLatestFormat()));
        session = cluster.openSession();

        assertThat(write(StepKind.SET, "key0").getReason()).contains("memory");
        SetRequest.Builder plain = SetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key0"))
                .setValue(ByteString.copyFromUtf8("w"))
                .setSession(session.getSession())
                .setBirthIndex(session.getBirthIndex())
                .setNumber(++number);
        assertThat(cluster.ask(ClientRequest.newBuilder().setSet(plain)).getReason())
                .contains("memory");
        for (int i = keys / 2; i < keys; i++) {
            assertThat(write(StepKind.DELETE, "key" + i).getOutcome()).isEqualTo(Outcome.DONE);
        }
        cluster.passMillis(1000);
        assertThat(write(StepKind.SET, "key0").getOutcome()).isEqualTo(Outcome.DONE);
    }

    private void start(int id, String more, List<Entry> log) {
        Settings settings = ClusterInMemory.settings(id, more);
        OldLogs.write(cluster.disk(id), settings.nodeFolder(), new DirectoryIdentity(settings.clusterId(), id), 3, log);
        cluster.start(settings);
    }

    /** Plays node 0 as a leader that has not converted yet, and commits an entry on node 1. */
    private void replicate(Entry entry) {
        EntryId last = cluster.node(1).raft().log().last();
        cluster.receive(0, 1, new Message.AppendEntry(0, last, List.of(entry), last.index() + 1, 0, 0, ++number));
        cluster.await(() -> cluster.node(1).store().appliedIndex() > last.index());
        cluster.passMillis(10);
    }

    private boolean hasSnapshot() {
        return cluster.disk(1).exists(ClusterInMemory.settings(1, "").nodeFolder() + "/snapshot.txt");
    }

    private ClientReply ask(MembersRequest.Builder request) {
        return cluster.ask(ClientRequest.newBuilder().setMembers(request));
    }

    private ClientReply write(StepKind kind, String key) {
        return cluster.ask(ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++number)
                        .addSteps(KeyStep.newBuilder().setKind(kind).setKey(ByteString.copyFromUtf8(key)))));
    }

    /** A cluster in memory has no TLS, without which its own leader refuses all users. */
    private List<Input> stepsToAddAUser(Replica leader) {
        UserLines lines = new UserLines(leader.store(), () -> Users.NONE, new Published(), 0);
        FormatConversion conversion = new FormatConversion(leader.raft(), leader.store());
        UsersRequest add = UsersRequest.newBuilder()
                .setName("alice")
                .setBasedOn(Users.NONE.version())
                .setPut(UserRecord.newBuilder().addTokenHashes(Tokens.hash("secret")))
                .build();
        List<Input> steps = new ArrayList<>();
        new UserRequests(leader.raft(), lines, conversion, cluster.clock(), true).serve(1, add, steps::add);
        return steps;
    }
}
