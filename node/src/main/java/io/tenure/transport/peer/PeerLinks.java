package io.tenure.transport.peer;

import io.netty.channel.EventLoop;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.PortAddresses;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.raft.Input;
import io.tenure.raft.MemberView;
import io.tenure.raft.PeerMessage;
import io.tenure.transport.Network;
import io.tenure.transport.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the outgoing connections to each peer, one for each {@link Lane}. They carry all messages to that peer,
 * including replies. A message that does not fit the queue is dropped.
 *
 * <p>Only the Raft agent's thread may call {@link #send} and {@link #flush}. If that is the event loop, a flush writes
 * at once; otherwise it passes all messages of the turn to the event loop in one task.
 */
public final class PeerLinks implements PeerSender {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerLinks.class);

    private final EventLoop loop;
    private final PeerCodec codec;
    private final KnownPeers known;
    private final Membership membership;
    private final IntFunction<PeerLink> newLink;
    private final PeerPublications publications;

    /** The event loop replaces the map, and never changes it. */
    private volatile SortedMap<Integer, PeerLink> links = new TreeMap<>();

    /** Only the event loop uses these three. */
    private boolean isOpen;

    private boolean isClosed;
    private boolean hasLoggedQuarantine;

    /**
     * Creates the links, which do not connect until {@link #open}.
     *
     * @param jitter spreads attempts to connect; used on the event loop only
     * @param compressor compresses large frames for other regions; empty to send them as they are
     * @param linkEvents is told on the event loop when a link is up or lost, and when a peer's process is gone
     */
    public PeerLinks(
            Network network,
            Membership membership,
            PeerLinkLimits limits,
            RandomGenerator jitter,
            Optional<Executor> compressor,
            Consumer<Input> linkEvents) {
        this.loop = network.loop();
        this.codec = new PeerCodec(membership.self().nodeId());
        this.membership = membership;

        publications = new PeerPublications(network);
        newLink = peer -> new PeerLink(peer, network, membership, limits, jitter, compressor, linkEvents, publications);
        this.known = membership.known();
        known.onShutOut(peer -> Optional.ofNullable(links.get(peer)).ifPresent(PeerLink::disconnect));
        known.processes()
                .onUnconfirmed(peer -> Optional.ofNullable(links.get(peer)).ifPresent(PeerLink::confirmProcess));
        membership.onChange(this::updateLinks);
        updateLinks();
    }

    private void updateLinks() {
        if (isClosed) {
            return;
        }
        if (membership.isQuarantined() && !hasLoggedQuarantine) {
            hasLoggedQuarantine = true;
            LOGGER.error(
                    "{}",
                    known.quarantine()
                            .cause()
                            .orElseThrow()
                            .describe(membership.self().nodeId()));
        }
        SortedMap<Integer, PeerLink> before = links;
        SortedMap<Integer, PeerLink> next = new TreeMap<>();
        membership
                .peers()
                .forEach(peer -> next.put(peer, before.containsKey(peer) ? before.get(peer) : newLink.apply(peer)));
        links = next;
        before.forEach((peer, link) -> {
            if (!next.containsKey(peer)) {
                link.close();
            }
        });
        next.forEach((peer, link) -> {
            if (isOpen && !before.containsKey(peer)) {
                link.open();
            }
        });
    }

    @Override
    public void follow(MemberView members) {
        loop.execute(() -> membership.follow(members));
    }

    /** Returns the channel for the Pub/Sub messages of Redis clients that these links carry. */
    public PeerPublications publications() {
        return publications;
    }

    /** Begins to connect to all peers. */
    public void open() {
        loop.execute(() -> {
            isOpen = true;
            links.values().forEach(PeerLink::open);
        });
    }

    /** Tries at once to connect to {@code peer}, if no link is up and none is being made. Any thread. */
    public void reconnectNow(int peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            loop.execute(link::reconnectNow);
        }
    }

    /** Whether a link to the peer is up. Any thread. */
    public boolean isUp(int peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isUp();
    }

    /** Returns the addresses of a peer's ports, or none while its link is down. Any thread. */
    public PortAddresses portAddresses(int peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isUp() ? link.portAddresses() : PortAddresses.NONE;
    }

    /** Closes all links for good; done when they are closed. This causes no link event. */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loop.execute(() -> {
            isClosed = true;
            links.values().forEach(PeerLink::close);
            closed.complete(null);
        });
        return closed;
    }

    @Override
    public boolean send(int peer, PeerMessage message) {
        PeerLink link = links.get(peer);
        if (link == null || !link.isOpenForMessages()) {
            return false;
        }
        PeerFrame frame = codec.encode(message);
        return (Lane.of(message) == Lane.CONTROL && link.sendOnControl(frame)) || link.queue.offer(frame);
    }

    @Override
    public long bytesCarried(int peer) {
        PeerLink link = links.get(peer);
        return link == null ? 0 : link.traffic.sentBytes() + link.traffic.receivedBytes();
    }

    @Override
    public long bytesQueued(int peer) {
        PeerLink link = links.get(peer);
        return link == null ? 0 : link.queue.queuedBytes();
    }

    /** Returns the counter behind {@link #bytesCarried}, unless this node has no link to the peer. */
    Optional<Traffic> trafficOf(int peer) {
        return Optional.ofNullable(links.get(peer)).map(link -> link.traffic);
    }

    /**
     * Bans a peer that has lost entries, and stops sending to it at once. Otherwise the peer would catch up, and look
     * healthy for as long as its connections last.
     */
    @Override
    public void shutOut(int peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            link.silence();
        }
        loop.execute(() -> {
            if (!known.shutOut(peer) && link != null) {
                link.endSilence();
            }
        });
    }

    @Override
    public void reconnect(int peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            link.silence();
            loop.execute(link::disconnect);
        }
    }

    @Override
    public String refusal() {
        return links.values().stream()
                .map(PeerLink::refusal)
                .filter(refusal -> !refusal.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public long refusedLinks() {
        return links.values().stream().filter(PeerLink::isRefused).count();
    }

    @Override
    public void flush() {
        if (loop.inEventLoop()) {
            links.values().forEach(link -> link.queue.writeOffered());
            return;
        }
        List<Runnable> writes = new ArrayList<>();
        for (PeerLink link : links.values()) {
            if (link.queue.hasOffered()) {
                writes.add(link.queue.takeOffered());
            }
        }
        if (!writes.isEmpty()) {
            loop.execute(() -> writes.forEach(Runnable::run));
        }
    }
}
