package io.tenure.config;

import io.tenure.protocol.HostPort;
import io.tenure.raft.Configuration;
import io.tenure.raft.Parameters;
import io.tenure.raft.lease.ClockDrift;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.storage.entry.PrefixText;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The immutable settings of a node, read once and validated as a whole. The keys in the file are the names of these
 * components; docs/configuration.md explains them.
 *
 * @param source the file and its line numbers, for later errors such as a port that is in use
 * @param clusterId the cluster's name; nodes and clients of another cluster are refused
 * @param members the founding members, ordered by ID. Once the log has changed the members, this is only a list of
 *     addresses to try first. It always includes this node.
 * @param bindAddress the host to bind the peer and client ports to, or null to bind each as advertised
 * @param dataDir the parent of the nodes' data directories
 * @param preallocateLog whether the active log segment is padded with spaces, so that most fsyncs only overwrite
 * @param profile supplies the timing that the file does not set
 * @param timing with the profile {@code auto}, that of {@code lan}; the core has the timing in force
 * @param strictLease whether the leader refuses both reads and writes without a lease
 * @param quorumReads whether this node has a majority confirm every linearizable read, instead of trusting its clock
 * @param earlyCommit whether, while this node leads, distant followers may confirm writes to their nearby clients
 * @param clockDriftMax the largest error of a clock's rate, as a fraction (docs/internals/lease.md, 1.1)
 * @param expiryGraceMillis how long this node, as a new leader, lets clients renew overdue keys; 0 turns that off
 * @param ioThreads how many threads serve the sockets of the client and Redis ports; with 0, the network thread does
 * @param security empty if the node has no TLS and no users
 * @param declinesSecurity whether the file says {@code security: none}, without which an unsecured node serves only
 *     loopback
 * @param dumpsValues whether {@code dump.txt} shows values ({@code dump.values})
 */
public record Settings(
        SettingsSource source,
        int nodeId,
        String clusterId,
        List<Member> members,
        String bindAddress,
        String dataDir,
        boolean preallocateLog,
        Profile profile,
        Timing timing,
        boolean strictLease,
        boolean quorumReads,
        ByTiming<Boolean> earlyCommit,
        double clockDriftMax,
        int expiryGraceMillis,
        Threading threading,
        int ioThreads,
        SettingsLimits limits,
        SettingsSnapshots snapshots,
        SettingsScrub scrub,
        SettingsCheck check,
        SettingsHistory history,
        SettingsLinks links,
        SettingsPlacement placement,
        SettingsRedis redis,
        SettingsHttp http,
        SettingsEtcd etcd,
        Optional<SettingsSecurity> security,
        boolean declinesSecurity,
        Dump dump,
        boolean dumpsValues,
        LogLevel logLevel) {

    /**
     * A node of the cluster, with its advertised addresses for peers and for clients.
     *
     * @param region null if it is not set
     * @param priority among the members that could lead, one with the highest priority is preferred
     * @param readLease whether the first leader switches its read lease on
     * @param readLeasePrefixes the keys that this read lease covers
     */
    public record Member(
            int id,
            HostPort peer,
            HostPort client,
            String region,
            int priority,
            boolean readLease,
            KeyPrefixes readLeasePrefixes) {
        /**
         * Returns this member as the founding configuration lists it. It has no read lease, because only the log can
         * grant a read lease.
         */
        public io.tenure.raft.Member asVoter() {
            return new io.tenure.raft.Member(
                    id,
                    io.tenure.raft.Member.Role.VOTER,
                    peer.toString(),
                    client.toString(),
                    region == null ? "" : region,
                    priority,
                    0,
                    false);
        }

        /** Returns this member as it is once the log has given it the read lease that the settings ask for, if any. */
        public io.tenure.raft.Member asVoterWithReadLease() {
            return readLease ? asVoter().withReadLease(readLeasePrefixes) : asVoter();
        }

        private String summary() {
            String place = region == null ? "" : " (" + region + ")";
            return "  node " + id + place + ": peers " + peer + ", clients " + client
                    + (priority == 0 ? "" : ", priority " + priority) + (readLease ? ", read lease" : "")
                    + (readLeasePrefixes.isAll() ? "" : " for " + PrefixText.of(readLeasePrefixes)) + "\n";
        }
    }

    /** A preset of timing values for a kind of network. */
    public enum Profile {
        /** The timing of {@link #LAN} or {@link #GEO}, by the distances between the voters. */
        AUTO,
        /** One data centre. */
        LAN,
        /** Regions up to 300 ms apart. */
        GEO,
        /**
         * The profile of the course assignment: leases of 2 to 10 s, which may exceed election timeouts, and
         * strictLease.
         */
        ASSIGNMENT
    }

    /** Which stages share a thread. */
    public enum Threading {
        /** Network, core and applier take turns on one thread. */
        SHARED,
        /** Each stage has a thread of its own. */
        DEDICATED
    }

    /** The least important event that is logged. */
    public enum LogLevel {
        ERROR,
        WARN,
        INFO,
        DEBUG,
        TRACE
    }

    /**
     * Durations of elections and leases, in milliseconds.
     *
     * @param fastFailover whether followers suspect a silent leader before their election timeout
     */
    public record Timing(
            int heartbeatMillis,
            int leaseMillis,
            int electionTimeoutMinMillis,
            int electionTimeoutMaxMillis,
            boolean fastFailover) {}

    /**
     * The settings of {@code dump.txt}.
     *
     * @param dumpLinesPerSecond the rate limit for statements about entries and requests; others are never dropped
     * @param fileBytesMax the size at which the file is rotated
     * @param filesKept the number of rotated files to keep
     */
    public record Dump(boolean enabled, int dumpLinesPerSecond, long fileBytesMax, int filesKept) {
        String summary() {
            return enabled
                    ? "dump.txt with up to " + dumpLinesPerSecond
                            + " lines per second about entries and requests, rotated at "
                            + SettingsSection.inBytes(fileBytesMax) + ", " + filesKept + " older files kept"
                    : "no dump.txt";
        }
    }

    public Settings {
        members = List.copyOf(members);
    }

    /**
     * Reads a settings file.
     *
     * @throws SettingsException if it can't be read or used; the message names file, line, value and what is allowed
     */
    public static Settings load(Path file) {
        return load(file.toString());
    }

    /** As {@link #load(Path)}. */
    public static Settings load(String file) {
        return parse(file, SettingsFile.text(file));
    }

    /**
     * Parses settings that are not, or not yet, in a file.
     *
     * @param fileName what messages call it
     * @param text YAML
     * @throws SettingsException if they can't be used
     */
    public static Settings parse(String fileName, String text) {
        return new SettingsParser(fileName, text).settings();
    }

    public Member self() {
        return member(nodeId);
    }

    public Member member(int id) {
        return members.stream()
                .filter(member -> member.id == id)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no member has id " + id));
    }

    /** Ids of all members, in ascending order. */
    public List<Integer> memberIds() {
        return members.stream().map(Member::id).sorted().toList();
    }

    /** Ids of the other members. */
    public List<Integer> peerIds() {
        return members.stream().map(Member::id).filter(id -> id != nodeId).toList();
    }

    /** One address of each member, by id. */
    public SortedMap<Integer, HostPort> addresses(Function<Member, HostPort> which) {
        SortedMap<Integer, HostPort> addresses = new TreeMap<>();
        members.forEach(member -> addresses.put(member.id, which.apply(member)));
        return addresses;
    }

    /** Whether the peer and client addresses of all members are loopback addresses. */
    public boolean isOnLoopback() {
        return members.stream().allMatch(member -> member.peer.namesLoopback() && member.client.namesLoopback());
    }

    /** Where to listen for other nodes. */
    public HostPort peerBind() {
        return bind(self().peer);
    }

    /** Where to listen for clients. */
    public HostPort clientBind() {
        return bind(self().client);
    }

    /** How many listeners for clients there are, of any protocol. */
    public int listeners() {
        return 1
                + (int) Stream.of(redis.bind(), redis.clusterBind(), http.bind(), etcd.bind())
                        .flatMap(Optional::stream)
                        .count();
    }

    /** Returns whether a Redis, HTTP or etcd port is configured. Those forward requests to the leader. */
    public boolean hasForwardingPort() {
        return listeners() > 1;
    }

    /** Returns this node's data directory, which is created at the first start. */
    public String nodeFolder() {
        return dataDir + "/logs_node_" + nodeId;
    }

    /**
     * Returns the error for an address that can't be bound.
     *
     * @param address {@link #peerBind} or {@link #clientBind}
     * @param reason why, in a few words
     */
    public SettingsException notBound(HostPort address, String reason) {
        boolean peer = address.equals(peerBind());
        int item = members.indexOf(self());
        String key = bindAddress == null ? "members[" + item + "]." + (peer ? "peer" : "client") : "bindAddress";
        return source.refuse(key, address.toString(), reason, "an address of this machine and a free port");
    }

    /** Returns the error for unusable certificate files; {@code problem} names the file, the cause and the remedy. */
    public SettingsException unusableCertificates(String problem) {
        return new SettingsException(source.locate("security") + ": security: " + problem);
    }

    /** The founding configuration of these nodes, with the addresses of those that the settings list. */
    public Configuration founding(List<Integer> founders) {
        return Configuration.founding(founders.stream()
                .map(id -> memberIds().contains(id) ? member(id).asVoter() : io.tenure.raft.Member.founder(id))
                .toList());
    }

    /** The parameters of the core, if the listed members are the founding ones. */
    public Parameters toParameters() {
        return toParameters(founding(memberIds()));
    }

    /** Returns the parameters of the Raft core. */
    public Parameters toParameters(Configuration founding) {
        return new Parameters(
                nodeId,
                founding,
                io.tenure.raft.Timing.ofMillis(
                        timing.heartbeatMillis,
                        timing.leaseMillis,
                        timing.electionTimeoutMinMillis,
                        timing.electionTimeoutMaxMillis),
                switch (profile) {
                    case AUTO -> Parameters.TimingMode.AUTO;
                    case GEO -> Parameters.TimingMode.GEO;
                    case LAN, ASSIGNMENT -> Parameters.TimingMode.OTHER;
                },
                timing.fastFailover,
                new ClockDrift(clockDriftMax),
                strictLease,
                quorumReads,
                TimeUnit.MILLISECONDS.toNanos(limits.diskDeadlineMillis()),
                limits.batchBytesMax(),
                limits.inflightBytesMax(),
                limits.uncommittedBytesMax(),
                limits.logWindowBytesMax(),
                snapshots.bytesPerSecondMax(),
                SettingsLimits.LIMBO_KEYS_MAX,
                Parameters.SENT_MAX);
    }

    /** Returns a readable summary of the effective settings, in several lines without a final newline. */
    public String summary() {
        StringBuilder text = new StringBuilder();
        text.append("node " + nodeId + " of cluster " + clusterId + ", members:\n");
        for (Member member : members) {
            text.append(member.summary());
        }
        text.append("listens on " + peerBind() + " and " + clientBind() + ", keeps its data in " + nodeFolder() + "\n");
        if (hasForwardingPort()) {
            text.append(redis.summary() + ", " + http.summary() + etcd.summary() + "\n");
        }
        security.ifPresent(tls -> text.append(tls.summary()).append('\n'));
        text.append(timingSummary()).append("\n");
        text.append("threading " + lower(threading) + ", ioThreads " + ioThreads + ", log level " + lower(logLevel)
                + (earlyCommit.geo() ? ", earlyCommit" + earlyCommit.condition() : "")
                + (quorumReads ? ", quorumReads" : "")
                + (preallocateLog ? ", preallocateLog" : "")
                + (expiryGraceMillis > 0 ? ", expiry grace " + expiryGraceMillis + " ms" : "")
                + "\n");
        text.append(placement.summary(members, profile)).append('\n');
        text.append(dump.summary())
                .append(dump.enabled() && !dumpsValues ? ", without values" : "")
                .append('\n');
        text.append(snapshots.summary()).append('\n');
        text.append(links.summary()).append('\n');
        text.append(check.summary()).append('\n');
        text.append(history.summary()).append('\n');
        text.append(scrub.summary()).append('\n').append(limits.summary());
        return text.toString();
    }

    /** The part of the {@link #summary} that decides how soon a lost leader is replaced; one line. */
    public String timingSummary() {
        String times = profile == Profile.AUTO
                ? "the timing of lan or geo, by the distances between the voters"
                : "heartbeat " + timing.heartbeatMillis + " ms, lease " + timing.leaseMillis + " ms, election timeout "
                        + timing.electionTimeoutMinMillis + ".." + timing.electionTimeoutMaxMillis + " ms";
        return "profile " + lower(profile) + ": " + times + ", clock drift up to " + clockDriftMax + ", "
                + (strictLease ? "strictLease" : "no strictLease") + (timing.fastFailover ? ", fast failover" : "");
    }

    private HostPort bind(HostPort advertised) {
        return bindAddress == null ? advertised : new HostPort(bindAddress, advertised.port());
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
