package io.tenure.peers.zookeeper;

import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's own client; operations are spread over a few sessions. */
final class ZooKeeperClient implements ComparedClient {
    static final int SESSIONS = 4;

    private static final String ROOT = "/kv";
    private static final int SESSION_TIMEOUT_MILLIS = 10_000;
    private static final int STATUS_TIMEOUT_MILLIS = 2000;

    private final ClusterLayout layout;
    private final List<ZooKeeper> sessions = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();

    ZooKeeperClient(ClusterLayout layout, int sessionCount) throws IOException {
        this.layout = layout;
        String nodes = IntStream.range(0, ClusterLayout.NODES)
                .mapToObj(id -> layout.address(id, 0))
                .collect(Collectors.joining(","));
        for (int i = 0; i < sessionCount; i++) {
            sessions.add(new ZooKeeper(nodes, SESSION_TIMEOUT_MILLIS, event -> {}));
        }
    }

    private ZooKeeper session() {
        return sessions.get(Math.floorMod(turn.getAndIncrement(), sessions.size()));
    }

    private static String path(String key) {
        return ROOT + "/" + key;
    }

    @Override
    public ComparedClient connectAnother() throws IOException {
        return new ZooKeeperClient(layout, 1);
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        setData(session(), path(key), value.getBytes(StandardCharsets.UTF_8), done);
        return done;
    }

    private static void setData(ZooKeeper session, String path, byte[] value, CompletableFuture<Void> done) {
        session.setData(
                path,
                value,
                -1,
                (code, asked, context, stat) -> {
                    if (code == Code.NONODE.intValue()) {
                        create(session, path, value, done);
                    } else {
                        complete(code, path, null, done);
                    }
                },
                null);
    }

    /**
     * Creates a key on its first write. Another client may create it first, and the root znode may still be missing.
     */
    private static void create(ZooKeeper session, String path, byte[] value, CompletableFuture<Void> done) {
        session.create(
                path,
                value,
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, asked, context, name) -> {
                    if (code == Code.NODEEXISTS.intValue()) {
                        setData(session, path, value, done);
                    } else if (code == Code.NONODE.intValue() && !path.equals(ROOT)) {
                        CompletableFuture<Void> root = new CompletableFuture<>();
                        create(session, ROOT, new byte[0], root);
                        var _ = root.whenComplete((prepared, error) -> {
                            if (error != null) {
                                done.completeExceptionally(error);
                            } else {
                                create(session, path, value, done);
                            }
                        });
                    } else {
                        complete(code, path, null, done);
                    }
                },
                null);
    }

    /**
     * A revision is the znode's version plus 1, because 0 means absent. An earlier write has created the root znode.
     */
    @Override
    public CompletableFuture<ConditionalResult> compareAndSet(String key, long revision, String value) {
        CompletableFuture<ConditionalResult> done = new CompletableFuture<>();
        ZooKeeper session = session();
        String path = path(key);
        byte[] data = value.getBytes(StandardCharsets.UTF_8);
        if (revision == 0) {
            session.create(
                    path,
                    data,
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT,
                    (code, asked, context, name) -> completeCas(session, code, path, revision, done),
                    null);
        } else {
            session.setData(
                    path,
                    data,
                    Math.toIntExact(revision - 1),
                    (code, asked, context, stat) -> completeCas(session, code, path, revision, done),
                    null);
        }
        return done;
    }

    /** Completes a compare-and-set. A conflict does not report the current version, so it costs an extra read. */
    private static void completeCas(
            ZooKeeper session, int code, String path, long expected, CompletableFuture<ConditionalResult> done) {
        if (code == Code.BADVERSION.intValue() || code == Code.NODEEXISTS.intValue()) {
            session.exists(
                    path,
                    false,
                    (read, asked, context, stat) -> complete(
                            read,
                            path,
                            stat == null ? null : new ConditionalResult(false, stat.getVersion() + 1L),
                            done),
                    null);
        } else {
            complete(code, path, new ConditionalResult(true, expected + 1), done);
        }
    }

    /** Sends the sync and the read on the same session, which keeps them in order. */
    @Override
    public CompletableFuture<String> get(String key) {
        CompletableFuture<Void> synced = new CompletableFuture<>();
        CompletableFuture<String> read = new CompletableFuture<>();
        ZooKeeper session = session();
        String path = path(key);
        session.sync(path, (code, asked, context) -> complete(code, path, null, synced), null);
        session.getData(
                path,
                false,
                (code, asked, context, data, stat) -> {
                    if (code == Code.NONODE.intValue()) {
                        read.complete(null);
                    } else {
                        complete(code, path, data == null ? null : new String(data, StandardCharsets.UTF_8), read);
                    }
                },
                null);
        return synced.thenCombine(read, (nothing, value) -> value);
    }

    private static <T> void complete(int code, String path, T value, CompletableFuture<T> future) {
        if (code == Code.OK.intValue()) {
            future.complete(value);
        } else {
            future.completeExceptionally(KeeperException.create(Code.get(code), path));
        }
    }

    @Override
    public int leader() {
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            if (status(layout.port(id, 0)).contains("Mode: leader")) {
                return id;
            }
        }
        return -1;
    }

    private static String status(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), STATUS_TIMEOUT_MILLIS);
            socket.setSoTimeout(STATUS_TIMEOUT_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return ""; // The node is down.
        }
    }

    @Override
    public Failure failure(Throwable error) {
        return Failure.UNKNOWN;
    }

    @Override
    public void close() {
        try {
            for (ZooKeeper session : sessions) {
                session.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
