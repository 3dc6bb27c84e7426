package io.tenure.server;

import io.tenure.protocol.HostPort;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.storage.format.EtcdAddressFile;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd ports that the other members last announced. They survive a restart, because etcdctl skips a member without
 * a URL, and would call a cluster with a dead member healthy. Thread-safe.
 */
final class EtcdAddresses {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdAddresses.class);

    private final EtcdAddressFile file;
    private final Executor writer;
    private final Map<Integer, HostPort> byNode = new ConcurrentHashMap<>();
    private SortedMap<Integer, String> stored = new TreeMap<>();
    private boolean isClosed;

    /** Reads the file. {@code writer} may wait for the disk. */
    EtcdAddresses(EtcdAddressFile file, Executor writer) {
        this.file = file;
        this.writer = writer;
        try {
            stored = file.read();
            stored.forEach((node, address) -> byNode.put(node, HostPort.parse(address)));
        } catch (IOException e) {
            LOGGER.warn("cannot read the etcd addresses of the other members: {}", e.toString());
        }
    }

    /** Returns null if the member has no etcd port, or has never connected to this node. */
    HostPort of(int node) {
        return byNode.get(node);
    }

    /** Records what a member has announced, which is null if it has no etcd port. */
    void onAnnounced(int node, HostPort address) {
        if (!Objects.equals(address, address == null ? byNode.remove(node) : byNode.put(node, address))) {
            writer.execute(this::store);
        }
    }

    void addTo(NodeStatus.Builder status) {
        for (Member member : status.getMembersList()) {
            HostPort address = of(member.getNodeId());
            if (address != null) {
                status.addNumbersBuilder()
                        .setName(NamedNumbers.etcdPortOf(member.getNodeId()) + address.host())
                        .setValue(address.port());
            }
        }
    }

    private synchronized void store() {
        SortedMap<Integer, String> current = new TreeMap<>();
        byNode.forEach((node, address) -> current.put(node, address.toString()));
        try {
            if (!isClosed && !current.equals(stored)) {
                file.write(current);
                stored = current;
            }
        } catch (IOException e) {
            LOGGER.warn("cannot store the etcd addresses of the other members: {}", e.toString());
        }
    }

    /** Stores what has changed, or what a full disk has refused. Nothing is written afterward. */
    synchronized void close() {
        store();
        isClosed = true;
    }
}
