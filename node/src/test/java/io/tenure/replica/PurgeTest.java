package io.tenure.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.MemberJoin;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Message;
import io.tenure.security.Identity;
import io.tenure.sim.world.PowerFailures;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.Format;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Purges whole replicas in memory, and then searches all their files for a deleted value. */
final class PurgeTest {
    /** The secret's length is a multiple of three, so a value that begins with it also begins with its Base64 form. */
    private static final String SECRET = "hunter2again";

    private static final String BASE64 = Base64.getEncoder().encodeToString(SECRET.getBytes(ISO_8859_1));

    private PastFixture past = newFixture();
    private Disk mounted;

    private static PastFixture newFixture() {
        PastFixture fixture = new PastFixture();
        fixture.dump = "enabled: true, values: true";
        fixture.snapshots = "everyLogBytes: 8 KiB, keepLogBytes: 8 KiB";
        return fixture;
    }

    @Test
    void anIdleNodeWithATinyLogAndNoHistoryIsPurged() throws IOException {
        past.bytesMax = "0";
        past.start(1);
        past.set("password", SECRET);
        long revision = past.set("password", "new");
        assertPurges(0, revision);
        past.cluster.stop(0);
        past.startAgain();
        assertThat(purge(0, revision).getState()).isEqualTo(PurgeReply.State.PURGED);
        assertThat(past.cluster.node(0).store().get("password")).isEqualTo("new");
    }

    @Test
    void aPurgeErasesEveryEncodingOfADeletedValueOnAllMembersAndRestartsTheHistory() throws IOException {
        past.start(3);

        MemberJoin.Builder join = MemberJoin.newBuilder()
                .setIncarnation(9)
                .setPeerAddress("n3:1")
                .setClientAddress("n3:2")
                .setFormatAllowed(Format.LATEST);
        changeMembers(
                MembersRequest.newBuilder().setJoin(join),
                () -> past.cluster.node(0).raft().configuration().ids().contains(3));
        past.nodes = 4;
        past.cluster.start(past.settings(3));
        past.execute(PastFixture.step(StepKind.SET, "binary")
                .setValue(ByteString.copyFrom(SECRET + "ÿ".repeat(60), ISO_8859_1)));
        storeAndDelete(60);
        long revision = past.execute(PastFixture.step(StepKind.DELETE, "binary"));
        write(0, "data/logs_node_0/dump.7.txt");
        assertThat(search(past.cluster.disk(0), "data", BASE64)).anyMatch(path -> path.contains("/history/"));

        for (int node = 0; node < 4; node++) {
            assertPurges(node, revision);
        }

        past.fill(40);
        assertThat(past.refused())
                .containsExactlyElementsOf(past.states.headMap(revision).keySet());
    }

    @Test
    void aPurgeDropsLinesQueuedForTheDumpFile() throws IOException {
        past.start(1);
        past.cluster.hold("dump");
        long revision = storeAndDelete(0);
        assertThat(poll(0, revision).getState()).isEqualTo(PurgeReply.State.WORKING);
        past.cluster.hold("");
        assertPurges(0, revision);
    }

    @Test
    void watchesAndCachedPagesNoLongerReturnAPurgedValue() {
        past.start(1);
        long before = past.set("a", "first");
        watch(before);
        long stored = past.set("password", SECRET);
        long revision = past.set("password", "new");
        HistoryRequest.Builder firstPage = PastFixture.scanAt(stored);
        firstPage.getScanBuilder().setLimit(1);
        assertThat(past.ask(firstPage).getScan().hasRest()).isTrue();
        assertThat(watch(before).getChangesCount()).isEqualTo(2);

        purge(0, revision);

        assertThat(watch(before).getCompacted()).isTrue();
        assertThat(past.ask(firstPage).hasGap()).isTrue();
        past.set("a", "second");
        assertThat(watch(revision).getChangesCount()).isOne();
    }

    @Test
    void writesContinueDuringAPurge() throws IOException {
        past.start(3);
        long revision = storeAndDelete(20);
        int leader = past.cluster.leader();
        Supplier<ClientReply> reply;
        do {
            reply = past.cluster.send(leader, Identity.ROOT, request(revision));
            for (int i = 0; i < 5; i++) {
                past.set("busy", "v".repeat(900));
            }
        } while (reply.get().getHistory().getPurge().getState() == PurgeReply.State.WORKING);
        assertThat(reply.get().getHistory().getPurge().getState()).isEqualTo(PurgeReply.State.PURGED);
        assertThat(filesWithSecret(past.cluster.disk(leader))).isEmpty();
    }

    @Test
    @Tag("full")
    void aLaggingMemberIsNotSentTheRestOfAnOldSnapshot() throws IOException {
        long revision = interruptTransfer();
        assertThat(poll(past.node, revision).getState()).isEqualTo(PurgeReply.State.BEHIND);
        assertPurges(past.cluster.leader(), revision);

        List<Long> sent = new ArrayList<>();
        past.cluster.filter((from, to, message) -> !(message instanceof Message.InstallSnapshot install)
                || sent.add(install.chunk().last().index()));
        past.cluster.settle();

        assertThat(sent).containsOnly(revision);
        assertThat(purge(past.node, revision).getState()).isEqualTo(PurgeReply.State.PURGED);
        assertThat(filesWithSecret(past.cluster.disk(past.node))).isEmpty();
    }

    /** Leaves a follower with the first chunk of a snapshot that has the secret, and deletes the secret. */
    private long interruptTransfer() throws IOException {
        past.start(3);
        past.cluster.stop(past.node);
        past.set("password", SECRET);
        for (int i = 0; i < 160; i++) {
            past.set("z" + i % 70, "v".repeat(4_000));
        }
        past.cluster.passMillis(2_000);
        past.cluster.filter((from, to, message) -> !(message instanceof Message.InstallSnapshot install)
                || install.chunk().offset() == 0);
        past.cluster.start(past.settings(past.node));
        past.cluster.passMillis(2_000);
        assertThat(filesWithSecret(past.cluster.disk(past.node))).contains(past.directory() + "/snapshot.in");
        return past.set("password", "new");
    }

    @Test
    void aPurgeReportsButKeepsCopiesAndDirectoriesFromARejoin() throws IOException {
        past.start(1);
        long revision = storeAndDelete(0);
        List<String> copies = Stream.of(".old-1", "/old-2", "/logs.txt.1", "/snapshot.txt.bak", "/history/copy")
                .map(name -> past.directory() + name)
                .toList();
        for (String copy : copies) {
            write(0, copy);
        }
        assertThat(purge(0, revision).getProblem()).contains(copies);
        assertThat(filesWithSecret(past.cluster.disk(0))).hasSameElementsAs(copies);
        for (String copy : copies) {
            past.cluster.disk(0).delete(copy);
        }
        assertThat(purge(0, revision).getState()).isEqualTo(PurgeReply.State.PURGED);
    }

    @Test
    void aPurgeReportsHistoryThatItCannotDelete() {
        past.disks = disk -> new ForwardingDisk(disk) {
            @Override
            public void deleteNow(String path) throws IOException {
                throw new IOException("Permission denied");
            }
        };
        past.start(1);
        assertThat(purge(0, storeAndDelete(0)).getProblem()).contains("/history/", "-logs-1-");
    }

    @Test
    void aFullDiskFailsThePurgeUntilThereIsSpace() throws IOException {
        past.start(1);
        long revision = storeAndDelete(0);
        past.capacityBytes = 0;
        assertThat(purge(0, revision).getProblem()).contains("free disk space");
        past.capacityBytes = 1L << 40;
        assertPurges(0, revision);
    }

    @Test
    @Tag("full")
    void aPowerFailureAtAnyStepLosesNoKeyAndACompletePurgeIsDurable() throws IOException {
        int step = 0;
        boolean hasFailed = true;
        while (hasFailed) {
            PowerFailures power = new PowerFailures(++step);
            past = newFixture();
            past.disks = _ -> {
                mounted = power.mount();
                return mounted;
            };
            past.start(1);
            long revision = storeAndDelete(55);
            assertThat(filesWithSecret(mounted)).anyMatch(path -> path.contains("/history/"));
            power.failAt(step);
            try {
                purge(0, revision);
                hasFailed = false;
            } catch (PowerFailures.Failure e) {
                past.cluster.kill(0);
                past.startAgain();
                assertThat(purge(0, revision).getProblem()).as("step %d", step).isEmpty();
            }
            power.failNow();
            assertThat(filesWithSecret(power.mount())).as("step %d", step).isEmpty();
            power.failNow();
            past.cluster.kill(0);
            past.startAgain();
            assertThat(past.read(past.cluster.node(0).store().appliedIndex(), PastFixture.ALL, false))
                    .isEqualTo(past.states.get(revision));
        }
        assertThat(step).isGreaterThan(30);
    }

    private long storeAndDelete(int writesBetween) {
        past.set("password", SECRET + " with\nescapes");
        past.fill(writesBetween);
        return past.execute(PastFixture.step(StepKind.DELETE, "password"));
    }

    private void changeMembers(MembersRequest.Builder change, BooleanSupplier isDone) {
        change.setBasedOn(-1);
        while (!isDone.getAsBoolean()) {
            change.setBasedOn(past.done(ClientRequest.newBuilder().setMembers(change))
                    .getMembers()
                    .getConfigurationIndex());
            past.cluster.passMillis(200);
        }
    }

    private WatchReply watch(long after) {
        return past.done(ClientRequest.newBuilder()
                        .setWatch(WatchRequest.newBuilder().setAfterIndex(after).setWaitMillis(100)))
                .getWatch();
    }

    private void assertPurges(int node, long revision) throws IOException {
        assertThat(filesWithSecret(past.cluster.disk(node))).isNotEmpty();
        assertThat(purge(node, revision).getProblem()).isEmpty();
        assertThat(filesWithSecret(past.cluster.disk(node))).isEmpty();
    }

    private PurgeReply purge(int node, long revision) {
        for (int polls = 0; polls < 100; polls++) {
            PurgeReply reply = poll(node, revision);
            if (reply.getState() == PurgeReply.State.PURGED || reply.getState() == PurgeReply.State.FAILED) {
                return reply;
            }
        }
        throw new AssertionError("the purge did not end");
    }

    private PurgeReply poll(int node, long revision) {
        ClientReply reply =
                past.cluster.send(node, Identity.ROOT, request(revision)).get();
        assertThat(reply.getOutcome()).as(reply.getReason()).isEqualTo(Outcome.DONE);
        return reply.getHistory().getPurge();
    }

    private static ClientRequest.Builder request(long revision) {
        return ClientRequest.newBuilder().setHistory(HistoryRequest.newBuilder().setPurgeRevision(revision));
    }

    private void write(int node, String path) throws IOException {
        past.cluster.disk(node).open(path).write(0, ISO_8859_1.encode(SECRET));
    }

    private static List<String> filesWithSecret(Disk disk) throws IOException {
        return search(disk, "data", SECRET, BASE64);
    }

    private static List<String> search(Disk disk, String directory, String... texts) throws IOException {
        List<String> found = new ArrayList<>();
        for (String name : disk.list(directory)) {
            String path = directory + '/' + name;
            if (name.matches("history|logs_node_\\d")) {
                found.addAll(search(disk, path, texts));
                continue;
            }
            try (DiskFile file = disk.openForReading(path)) {
                byte[] bytes = new byte[(int) file.size()];
                file.readFully(0, ByteBuffer.wrap(bytes));
                if (Stream.of(texts).anyMatch(new String(bytes, ISO_8859_1)::contains)) {
                    found.add(path);
                }
            }
        }
        return found;
    }
}
