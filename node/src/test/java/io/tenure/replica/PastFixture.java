package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.config.Settings;
import io.tenure.config.SettingsSnapshots;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.replica.history.HistoryStage;
import io.tenure.security.Identity;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replicas with tiny log segments and memory limits, for tests of history reads. The fixture records a scan after each
 * write as the expected state of that revision.
 */
final class PastFixture {
    static final KeySpan ALL = KeySpan.getDefaultInstance();
    static final long SLICE_BYTES = 2_500;
    static final long RESERVE_BYTES = 64 << 10;

    final ClusterInMemory cluster = new ClusterInMemory();
    final NavigableMap<Long, List<KeyState>> states = new TreeMap<>();
    /** The node that receives the history requests. */
    int node;

    String bytesMax = "1 MiB";
    String snapshots = "everyLogBytes: 8 KiB, keepLogBytes: 0";

    /** Whether the tiny snapshot interval may be lengthened like the default one. No settings file can say that. */
    boolean isAutomatic;

    String dump = "enabled: false";
    UnaryOperator<Disk> disks = WatchedDisk::new;
    long clockOffsetMillis = 1_000_000_000;
    long memoryBytes;
    long memoryBytesPeak;
    /** The disk capacity. Only history files count against it. */
    long capacityBytes = 1L << 40;

    boolean hasHardLinks = true;
    int openFiles;
    int nodes;
    private SessionOpened session;
    private long writes;

    private final class WatchedDisk extends ForwardingDisk {
        WatchedDisk(Disk disk) {
            super(disk);
        }

        @Override
        public void link(String existing, String added) throws IOException {
            if (!hasHardLinks) {
                throw new IOException("Operation not permitted");
            }
            super.link(existing, added);
        }

        @Override
        public long usableBytes(String directory) {
            return Math.max(0, capacityBytes - historyBytes());
        }

        @Override
        public DiskFile openForReading(String path) throws IOException {
            if (!exists(path)) {
                throw new NoSuchFileException(path);
            }
            int counted = path.contains("/history/") ? 1 : 0;
            openFiles += counted;
            return new ForwardingFile(super.openForReading(path)) {
                @Override
                public void close() {
                    openFiles -= counted;
                }
            };
        }
    }

    void start(int count) {
        nodes = count;
        cluster.equip(disks, new HistoryStage.Resources(() -> Instant.ofEpochMilli(nowMillis()), SLICE_BYTES, bytes -> {
            memoryBytes += bytes;
            memoryBytesPeak = Math.max(memoryBytesPeak, memoryBytes);
        }));
        IntStream.range(0, count).forEach(id -> cluster.start(settings(id)));
        node = (cluster.leader() + 1) % count;
        session = done(ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
                .getSession();
        cluster.passMillis(500);
    }

    Settings settings(int id) {
        String members = IntStream.range(0, nodes)
                .mapToObj(each -> "{id: %d, peer: 'n%<d:1', client: 'n%<d:2'}".formatted(each))
                .collect(Collectors.joining(", "));
        Settings settings =
                Settings.parse("node.yaml", """
                nodeId: %d
                clusterId: test
                dataDir: data
                members: [%s]
                limits: {segmentBytes: 4 KiB, diskReserveBytes: %d, clientRingBytes: 1 MiB, valueBytesMax: 4 KiB}
                snapshots: {%s}
                dump: {%s}
                history: {bytesMax: %s}
                """.formatted(id, members, RESERVE_BYTES, snapshots, dump, bytesMax));
        return isAutomatic ? withAutomaticSnapshots(settings) : settings;
    }

    private static Settings withAutomaticSnapshots(Settings settings) {
        List<Object> values = new ArrayList<>();
        try {
            for (RecordComponent component : Settings.class.getRecordComponents()) {
                Object value = component.getAccessor().invoke(settings);
                values.add(
                        value instanceof SettingsSnapshots given
                                ? new SettingsSnapshots(
                                        given.everyLogBytes(), given.keepLogBytes(), given.bytesPerSecondMax(), true)
                                : value);
            }
            return (Settings) Settings.class.getConstructors()[0].newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    void startAgain() {
        cluster.start(settings(node));
        cluster.settle();
        cluster.passMillis(1_500);
    }

    long nowMillis() {
        return clockOffsetMillis + cluster.clock().nanoTime() / 1_000_000;
    }

    String directory() {
        return "data/logs_node_" + node;
    }

    /** The paths of the files in the history whose names contain this text. */
    List<String> files(String part) {
        return cluster.disk(node).list(directory() + "/history").stream()
                .filter(name -> name.contains(part))
                .map(name -> directory() + "/history/" + name)
                .toList();
    }

    long historyBytes() {
        long bytes = 0;
        for (String file : files("")) {
            try {
                bytes += cluster.disk(node).open(file).size();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return bytes;
    }

    /** Writes half a KiB of log each time, and returns the last revision. */
    long fill(int count) {
        for (int i = 0; i < count; i++) {
            set("k" + writes % 3, writes + "v".repeat(500));
        }
        cluster.passMillis(1_500);
        return states.lastKey();
    }

    long set(String key, String value) {
        return record(ClientRequest.newBuilder()
                .setSet(SetRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++writes)
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))));
    }

    long execute(KeyStep.Builder... steps) {
        TransactionRequest.Builder transaction = TransactionRequest.newBuilder()
                .setSession(session.getSession())
                .setBirthIndex(session.getBirthIndex())
                .setNumber(++writes);
        Stream.of(steps).forEach(transaction::addSteps);
        return record(ClientRequest.newBuilder().setTransaction(transaction));
    }

    /** Runs a step that may name a hidden key, and records no state. */
    long executeUnrecorded(KeyStep.Builder step) {
        return done(ClientRequest.newBuilder()
                        .setTransaction(TransactionRequest.newBuilder()
                                .setSession(session.getSession())
                                .setBirthIndex(session.getBirthIndex())
                                .setNumber(++writes)
                                .setUsesHiddenKeys(HiddenKeys.contains(step.getKey()))
                                .addSteps(step)))
                .getIndex();
    }

    static KeyStep.Builder step(StepKind kind, String key) {
        return KeyStep.newBuilder().setKind(kind).setKey(ByteString.copyFromUtf8(key));
    }

    private long record(ClientRequest.Builder write) {
        long index = done(write).getIndex();
        ClientReply state =
                done(ClientRequest.newBuilder().setScan(ScanRequest.newBuilder().setLimit(1000)));
        states.put(state.getIndex(), state.getScan().getKeysList());
        return index;
    }

    ClientReply done(ClientRequest.Builder request) {
        ClientReply reply = cluster.ask(request);
        while (reply.getOutcome() == Outcome.BUSY) {
            cluster.passMillis(10);
            reply = cluster.ask(request);
        }
        assertThat(reply.getOutcome()).as(reply.getReason()).isEqualTo(Outcome.DONE);
        return reply;
    }

    /** Sends a request at once. The result waits for its response. */
    Supplier<ClientReply> send(Identity identity, ClientRequest.Builder request) {
        return cluster.send(node, identity, request);
    }

    Supplier<ClientReply> send(HistoryRequest.Builder request) {
        return send(Identity.UNSECURED, ClientRequest.newBuilder().setHistory(request));
    }

    HistoryReply ask(HistoryRequest.Builder request) {
        ClientReply reply = send(request).get();
        assertThat(reply.getOutcome()).as(reply.getReason()).isEqualTo(Outcome.DONE);
        return reply.getHistory().hasProgressPercent() ? ask(request) : reply.getHistory();
    }

    static HistoryRequest.Builder scanAt(long revision) {
        return HistoryRequest.newBuilder()
                .setScan(PastScanRequest.newBuilder().setRevision(revision).setLimit(1000));
    }

    HistoryReply at(long timeMillis) {
        return ask(HistoryRequest.newBuilder().setTimeMillis(timeMillis));
    }

    /** Returns the keys of all pages in ascending order, or null if the node reports a gap in its history. */
    List<KeyState> read(long revision, KeySpan span, boolean isReverse) {
        List<KeyState> keys = new ArrayList<>();
        PastScanRequest.Builder scan = PastScanRequest.newBuilder()
                .setRevision(revision)
                .setSpan(span)
                .setLimit(3)
                .setReverse(isReverse);
        HistoryReply reply;
        do {
            reply = ask(HistoryRequest.newBuilder().setScan(scan));
            reply.getScan().getKeysList().forEach(key -> keys.add(isReverse ? 0 : keys.size(), key));
            scan.setSpan(reply.getScan().getRest());
        } while (reply.getScan().hasRest());
        return reply.hasGap() ? null : keys;
    }

    /** Reads every recorded revision, checks each state that it gets, and returns the revisions that were refused. */
    List<Long> refused() {
        List<Long> refused = new ArrayList<>();
        states.forEach((revision, expected) -> {
            List<KeyState> keys = read(revision, ALL, revision % 2 == 0);
            if (keys == null) {
                refused.add(revision);
            } else {
                assertThat(keys).as("revision %d", revision).isEqualTo(expected);
            }
        });
        return refused;
    }
}
