package io.tenure.config;

import io.tenure.config.Settings.Dump;
import io.tenure.config.Settings.LogLevel;
import io.tenure.config.Settings.Member;
import io.tenure.config.Settings.Profile;
import io.tenure.config.Settings.Threading;
import io.tenure.config.Settings.Timing;
import io.tenure.protocol.HostPort;
import io.tenure.raft.Configuration;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.storage.entry.PrefixText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Parses text into {@link Settings}. It checks types and ranges first, then the rules between settings. */
final class SettingsParser {
    /**
     * The default bound on clock drift. It covers the 8.33% by which chrony may slew the monotonic clock by default.
     */
    private static final double CLOCK_DRIFT_MAX = 0.1;

    private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private final SettingsSection top;

    SettingsParser(String fileName, String text) {
        this.top = new SettingsSection(
                new SettingsSource(fileName), "", SettingsTree.parse(fileName, text), SettingsKeys.TOP);
    }

    Settings settings() {
        if (top.has("clusterId") && !top.has("members")) {
            boolean hasId = namedId().isPresent();
            throw new SettingsException(top.source().locate("members") + ": "
                    + (hasId ? "members is" : "nodeId and members are")
                    + " missing. If this node joins or has joined a cluster, always start it with its \"tenure join\""
                    + " command, also for --check. Otherwise, add "
                    + (hasId ? "a list of each member's id, peer and client" : "both settings"));
        }
        int nodeId = top.whole("nodeId", 0, Configuration.NODE_ID_MAX);
        return settings(nodeId, () -> members(nodeId), true);
    }

    boolean listsMembers() {
        return top.has("members");
    }

    OptionalInt namedId() {
        return top.has("nodeId")
                ? OptionalInt.of(top.whole("nodeId", 0, Configuration.NODE_ID_MAX))
                : OptionalInt.empty();
    }

    /** See {@link NewNodeSettings}. */
    Settings settingsOfNewNode(int nodeId, NewNodeSettings.Flags flags) {
        return settings(nodeId, () -> withNewNode(nodeId, flags), false);
    }

    private List<Member> withNewNode(int nodeId, NewNodeSettings.Flags flags) {
        List<Member> members = top.has("members") ? listedMembers() : new ArrayList<>();
        Member listed = members.stream()
                .filter(each -> each.id() == nodeId)
                .findAny()
                .orElse(new Member(nodeId, null, null, null, 0, false, KeyPrefixes.ALL));
        Member self = new Member(
                nodeId,
                flags.peer() == null ? listed.peer() : flags.peer(),
                flags.client() == null ? listed.client() : flags.client(),
                flags.region() == null ? listed.region() : flags.region().isEmpty() ? null : flags.region(),
                flags.priority() == null ? listed.priority() : flags.priority(),
                listed.readLease(),
                listed.readLeasePrefixes());
        if (self.peer() == null || self.client() == null) {
            throw new SettingsException(top.source().locate("members")
                    + ": the addresses of this node are missing. Give --peer HOST:PORT and --client HOST:PORT, or set"
                    + " nodeId and list this node in members");
        }
        members.remove(listed);
        members.add(self);
        members.sort(Comparator.comparingInt(Member::id));
        return members;
    }

    private Settings settings(int nodeId, Supplier<List<Member>> readMembers, boolean listsAll) {
        String clusterId =
                top.matching("clusterId", true, CLUSTER_ID, "1..64 letters, digits, dots, dashes, underscores");
        List<Member> members = readMembers.get();
        String dataDir = SettingsPaths.dataDir(top);
        Profile profile = SettingsTiming.profile(top);
        double clockDriftMax = top.fraction("clockDriftMax", CLOCK_DRIFT_MAX, "0", "0.2");
        SettingsTiming durations = new SettingsTiming(top, profile, clockDriftMax);
        Timing timing = durations.timing();
        boolean strictLease = top.bool("strictLease", profile == Profile.ASSIGNMENT);
        boolean quorumReads = top.bool("quorumReads", false);
        if (members.stream().anyMatch(Member::readLease)) {
            refuseObstaclesToReadLeases(strictLease, quorumReads);
        }
        SettingsPorts ports = new SettingsPorts(
                members.stream().filter(each -> each.id() == nodeId).findAny().orElseThrow());
        Optional<SettingsSecurity> security = SettingsSecurity.read(top, clusterId);
        SettingsRedis redis = SettingsRedis.read(top.section("redis", SettingsKeys.REDIS), ports, profile);
        SettingsHttp http = SettingsHttp.read(top.section("http", SettingsKeys.HTTP), ports);
        SettingsEtcd etcd = SettingsEtcd.read(top.section("etcd", SettingsKeys.ETCD), ports);
        SettingsSection dump = top.section("dump", SettingsKeys.DUMP);
        return new Settings(
                top.source(),
                nodeId,
                clusterId,
                members,
                top.host("bindAddress"),
                dataDir == null ? "assignment" : dataDir,
                top.bool("preallocateLog", false),
                profile,
                timing,
                strictLease,
                quorumReads,
                ByTiming.read(profile, each -> earlyCommit(each, strictLease)),
                clockDriftMax,
                top.whole("expiryGraceMillis", 0, 0, 60_000),
                top.choice("threading", Threading.SHARED),
                SettingsIoThreads.read(top),
                SettingsLimits.read(top.section("limits", SettingsKeys.LIMITS)),
                SettingsSnapshots.read(top.section("snapshots", SettingsKeys.SNAPSHOTS)),
                SettingsScrub.read(top.section("scrub", SettingsKeys.SCRUB)),
                SettingsCheck.read(top.section("check", SettingsKeys.CHECK)),
                SettingsHistory.read(top.section("history", SettingsKeys.HISTORY)),
                SettingsLinks.read(top.section("links", SettingsKeys.LINKS), profile),
                SettingsPlacement.read(
                        top.section("placement", SettingsKeys.PLACEMENT),
                        listsAll ? members : List.of(),
                        timing.electionTimeoutMaxMillis(),
                        profile),
                redis,
                http,
                etcd,
                security,
                top.isWord("security", SettingsSecurity.NONE),
                dump(dump),
                dump.bool("values", security.isEmpty()),
                top.choice("logLevel", LogLevel.INFO));
    }

    private void refuseObstaclesToReadLeases(boolean strictLease, boolean quorumReads) {
        if (quorumReads) {
            throw top.refuse(
                    "quorumReads",
                    "true",
                    "it uses no read leases, but a member has readLease: true or readLeasePrefixes",
                    "false, or no read lease");
        }
        if (strictLease) {
            throw top.refuse(
                    "strictLease",
                    "true",
                    "it lets only the leader serve, but a member has readLease: true or readLeasePrefixes",
                    "false, or no read lease");
        }
    }

    private boolean earlyCommit(Profile profile, boolean strictLease) {
        boolean earlyCommit = top.bool("earlyCommit", profile == Profile.GEO && !strictLease);
        if (earlyCommit && strictLease) {
            String origin = top.has("strictLease") ? "strictLease" : "strictLease, which the profile assignment sets,";
            throw top.refuse(
                    "earlyCommit",
                    "true",
                    origin + " lets only the leader confirm writes",
                    "false, or true with strictLease: false");
        }
        return earlyCommit;
    }

    private List<Member> listedMembers() {
        List<Member> members = new ArrayList<>();
        Map<Integer, String> ids = new HashMap<>();
        Map<HostPort, String> addresses = new HashMap<>();
        for (SettingsSection item : top.list("members", Configuration.MEMBERS_MAX, SettingsKeys.MEMBER)) {
            KeyPrefixes prefixes = readLeasePrefixes(item);
            Member member = new Member(
                    item.whole("id", 0, Configuration.NODE_ID_MAX),
                    item.address("peer"),
                    item.address("client"),
                    item.matching("region", false, SettingsPlacement.REGION, SettingsPlacement.REGION_ALLOWED),
                    item.whole("priority", 0, 0, SettingsPlacement.PRIORITY_MAX),
                    item.bool("readLease", !prefixes.isAll()),
                    prefixes);
            refuseRepeat(item, "id", member.id(), ids);
            refuseRepeat(item, "peer", member.peer(), addresses);
            refuseRepeat(item, "client", member.client(), addresses);
            members.add(member);
        }
        return members;
    }

    private static KeyPrefixes readLeasePrefixes(SettingsSection item) {
        String allowed = "a list of up to " + KeyPrefixes.COUNT_MAX + " prefixes, such as [config/]";
        List<String> texts = item.texts("readLeasePrefixes", allowed);
        if (!texts.isEmpty() && !item.bool("readLease", true)) {
            throw item.refuse("readLease", "false", "the member has readLeasePrefixes", "true, or no readLease");
        }
        try {
            return PrefixText.parse(texts);
        } catch (IllegalArgumentException e) {
            throw item.refuse("readLeasePrefixes", texts.toString(), e.getMessage(), allowed);
        }
    }

    private List<Member> members(int nodeId) {
        List<Member> members = listedMembers();
        if (members.stream().noneMatch(member -> member.id() == nodeId)) {
            String allowed = members.stream()
                    .map(member -> Integer.toString(member.id()))
                    .reduce((a, b) -> a + ", " + b)
                    .orElseThrow();
            throw top.refuse("nodeId", Integer.toString(nodeId), "no member has this id", allowed);
        }
        members.sort(Comparator.comparingInt(Member::id));
        return members;
    }

    private static <T> void refuseRepeat(SettingsSection item, String key, T value, Map<T, String> seen) {
        String first = seen.putIfAbsent(value, item.path(key));
        if (first != null) {
            throw item.refuse(key, value.toString(), "the same as " + first, "one that no other member has");
        }
    }

    private static Dump dump(SettingsSection section) {
        return new Dump(
                section.bool("enabled", true),
                section.whole("dumpLinesPerSecond", 2000, 0, 1_000_000),
                section.bytes("fileBytesMax", 64L << 20, 4L << 10, 16L << 30),
                section.whole("filesKept", 2, 0, 100));
    }
}
