package io.tenure.gateway;

import io.tenure.model.request.SecondClock;
import io.tenure.model.status.Published;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.SleepClock;
import io.tenure.protocol.proto.Hello;
import io.tenure.raft.Configuration;
import io.tenure.raft.Freshness;
import io.tenure.raft.Member;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;

/**
 * Decides which requests may rely on a lease, although a machine's clocks can stop while it is suspended or migrated
 * (docs/internals/lease.md, 17). Only a pause before a request was sent can make its response stale, so each request is
 * checked once, on arrival. The gateway's thread checks clients, and the Raft agent's thread does all else.
 */
public final class PauseCheck {
    /** How far a sender's clock may be ahead of a node that has no lease to compare it with. */
    private static final long LEAD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** The times of two processes are not comparable, because each begins with the wall clock. */
    private record PeerProcess(long bootId, SenderClock clock) {}

    private final Clock clock;
    private final Published published;
    private final boolean trustsWallClocks;
    private final IntFunction<Hello> handshakes;
    private final SleepClock sleep;
    private final Map<Integer, PeerProcess> peers = new HashMap<>();
    private final LongAdder jumps = new LongAdder();
    private final LongAdder requestsFromAhead = new LongAdder();

    /** The sleep that the published leases allow for. */
    private volatile long handledSleptNanos;

    private volatile long pausedAtNanos = Long.MIN_VALUE;

    /** No other node can be elected while an only voter is paused. */
    private volatile boolean isOnlyVoter;

    /** Whether all voters run on this machine, so that they pause together. */
    private volatile boolean areAllVotersHere;

    /** The voters if their addresses all belong to this host, and otherwise none. */
    private List<Integer> localVoters = List.of();

    /**
     * Creates the check.
     *
     * @param trustsWallClocks whether a connection's first request is compared with this node's wall clock, so that it
     *     can use the lease
     * @param handshakes returns the latest handshake of a peer
     */
    public PauseCheck(Clock clock, Published published, boolean trustsWallClocks, IntFunction<Hello> handshakes) {
        this.clock = clock;
        this.published = published;
        this.trustsWallClocks = trustsWallClocks;
        this.handshakes = handshakes;
        sleep = new SleepClock(clock::nanoTime, clock::wallMillis);
    }

    /** Returns the time to put on a message that is sent now. Any thread may call it. */
    public long timeMillis() {
        return sleep.sinceEpochMillis();
    }

    /** Checks a message that a peer has sent at {@code sentMillis}, or at 0 if it has no time. */
    public boolean vouches(int peer, long sentMillis, long nowNanos) {
        Hello hello = handshakes.apply(peer);
        PeerProcess sender = peers.get(peer);
        if (sender == null || sender.bootId != hello.getBootId()) {
            sender = new PeerProcess(hello.getBootId(), new SenderClock(hello.getMachineId()));
            peers.put(peer, sender);
            locateVoters();
        }
        return sentMillis != 0 && check(sender.clock, sentMillis, nowNanos) == SecondClock.VOUCHES;
    }

    /**
     * Checks a client's request that arrives now. {@code sentMillis} is 0 if it has no time. It also sets
     * {@link SenderClock#leadNanos}.
     */
    SecondClock check(SenderClock sender, long sentMillis) {
        sender.leadNanos = 0;
        return sentMillis == 0 ? checkAlone() : check(sender, sentMillis, clock.nanoTime());
    }

    /** Checks a request that has no second clock, such as one from this node's own ports. */
    SecondClock checkAlone() {
        if (isOnlyVoter) {
            return SecondClock.VOUCHES;
        }
        return hasJustWoken() ? SecondClock.OBJECTS : SecondClock.IS_ABSENT;
    }

    private SecondClock check(SenderClock sender, long sentMillis, long nowNanos) {
        SecondClock alone = checkAlone();
        if (alone != SecondClock.IS_ABSENT) {
            return alone;
        }
        Lease leaderLease = published.lease();
        Lease lease = leaderLease == null ? published.readLease() : leaderLease;
        long sentNanos = sender.onMessage(sentMillis, nowNanos, lease == null ? dataSinceNanos() : lease.startNanos());
        boolean hasReference = sentNanos != SenderClock.UNKNOWN;
        if (!hasReference) {
            // The wall clocks can reveal a pause, but not rule one out: the sender's may be behind by just as much.
            sentNanos = nowNanos + wallLeadNanos(sentMillis);
        }
        sender.leadNanos = Math.max(0, sentNanos - nowNanos);
        if (sentNanos - (lease == null ? nowNanos + LEAD_NANOS_MAX : lease.endNanos()) >= 0) {
            if (sender.leadNanos > LEAD_NANOS_MAX) {
                requestsFromAhead.increment();
            }
            return SecondClock.OBJECTS;
        }
        return leaderLease != null && (hasReference || trustsWallClocks) && isWitness(sender.machineId)
                ? SecondClock.VOUCHES
                : SecondClock.IS_ABSENT;
    }

    /** The limit keeps a client's absurd time from overflowing. */
    private long wallLeadNanos(long sentMillis) {
        long dayMillis = TimeUnit.DAYS.toMillis(1);
        long wallMillis = clock.wallMillis();
        return TimeUnit.MILLISECONDS.toNanos(
                Math.clamp(sentMillis, wallMillis - dayMillis, wallMillis + dayMillis) - wallMillis);
    }

    /** Returns the time from which the age of this node's data counts. */
    private long dataSinceNanos() {
        Freshness freshness = published.freshness();
        return freshness == null
                ? Long.MIN_VALUE
                : freshness.sinceNanos(Long.MAX_VALUE).orElse(Long.MIN_VALUE);
    }

    /** Whether that machine's clock runs during every pause in which this node could be replaced. */
    private boolean isWitness(long machineId) {
        if (machineId == MachineId.NONE || clock.machineId() == MachineId.NONE) {
            return false;
        }
        return machineId != clock.machineId() || areAllVotersHere;
    }

    /** Follows a change of the members. */
    public void locate(int self, Configuration members) {
        peers.keySet().retainAll(members.ids());
        isOnlyVoter = members.isQuorum(member -> member == self);
        boolean areLocal = members.has(self)
                && members.voters().stream().allMatch(id -> sharesHost(members.member(id), members.member(self)));
        localVoters = areLocal ? members.voters() : List.of();
        locateVoters();
    }

    private static boolean sharesHost(Member member, Member self) {
        if (member.peerAddress().isEmpty() || self.peerAddress().isEmpty()) {
            return false;
        }
        HostPort address = HostPort.parse(member.peerAddress());
        return address.namesLoopback()
                || address.host().equals(HostPort.parse(self.peerAddress()).host());
    }

    /**
     * Local addresses may lead to tunnels, and clones of a virtual machine may have one ID, so both must agree. A voter
     * that has sent nothing has no part in this node's lease.
     */
    private void locateVoters() {
        areAllVotersHere = !localVoters.isEmpty()
                && localVoters.stream()
                        .map(peers::get)
                        .allMatch(voter -> voter == null || voter.clock.machineId == clock.machineId());
    }

    /** Whether the wall clock has jumped since the leases and the age of the data were published. */
    boolean hasJustWoken() {
        return !isHandled(sleep.sleptNanos());
    }

    /** Returns how many messages have come from a client or follower whose clock was ahead of this node's. */
    public long requestsFromAhead() {
        return requestsFromAhead.sum();
    }

    public long jumps() {
        return jumps.sum();
    }

    /** Returns the sum of all forward jumps of the wall clock. */
    public long sleptNanos() {
        return sleep.sleptNanos();
    }

    public boolean isHandled(long sleptNanos) {
        return sleptNanos == handledSleptNanos;
    }

    /** Call it once the core, at {@code nowNanos}, has learned of the sleep, and its leases are published. */
    public void onHandled(long sleptNanos, long nowNanos) {
        pausedAtNanos = nowNanos;
        handledSleptNanos = sleptNanos;
        jumps.increment();
    }

    /** Returns the monotonic time of the last pause. An age that counts from before it may be too low. */
    long pausedAtNanos() {
        return pausedAtNanos;
    }
}
