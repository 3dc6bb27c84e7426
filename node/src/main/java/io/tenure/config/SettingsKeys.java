package io.tenure.config;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists the names of all settings, and suggests a correction for an unknown name. */
public final class SettingsKeys {
    static final List<String> TOP = List.of(
            "nodeId",
            "clusterId",
            "members",
            "bindAddress",
            "dataDir",
            "preallocateLog",
            "profile",
            "heartbeatMillis",
            "leaseMillis",
            "electionTimeoutMillis",
            "strictLease",
            "quorumReads",
            "earlyCommit",
            "clockDriftMax",
            "expiryGraceMillis",
            "threading",
            "ioThreads",
            "limits",
            "snapshots",
            "scrub",
            "check",
            "history",
            "links",
            "placement",
            "redis",
            "http",
            "etcd",
            "security",
            "dump",
            "logLevel");

    static final List<String> MEMBER = componentsOf(Settings.Member.class);

    static final List<String> RANGE = List.of("min", "max");

    static final List<String> LIMITS = componentsOf(SettingsLimits.class);

    static final List<String> SNAPSHOTS = List.of("everyLogBytes", "keepLogBytes", "bytesPerSecondMax");

    static final List<String> SCRUB = componentsOf(SettingsScrub.class);

    static final List<String> CHECK = componentsOf(SettingsCheck.class);
    static final List<String> HISTORY = componentsOf(SettingsHistory.class);
    static final List<String> LINKS = componentsOf(SettingsLinks.class);
    static final List<String> PLACEMENT = componentsOf(SettingsPlacement.class);

    static final List<String> REDIS = componentsOf(SettingsRedis.class);
    static final List<String> HTTP = componentsOf(SettingsHttp.class);
    static final List<String> ETCD = componentsOf(SettingsEtcd.class);
    static final List<String> SECURITY = componentsOf(SettingsSecurity.class);
    static final List<String> DUMP = Stream.concat(componentsOf(Settings.Dump.class).stream(), Stream.of("values"))
            .toList();

    private static final Map<String, List<String>> GROUPS = new TreeMap<>(Map.ofEntries(
            Map.entry("", TOP),
            Map.entry("limits.", LIMITS),
            Map.entry("dump.", DUMP),
            Map.entry("snapshots.", SNAPSHOTS),
            Map.entry("scrub.", SCRUB),
            Map.entry("placement.", PLACEMENT),
            Map.entry("redis.", REDIS),
            Map.entry("http.", HTTP),
            Map.entry("etcd.", ETCD),
            Map.entry("security.", SECURITY),
            Map.entry("electionTimeoutMillis.", RANGE),
            Map.entry("check.", CHECK),
            Map.entry("links.", LINKS),
            Map.entry("history.", HISTORY)));

    /** The largest edit distance at which a name is suggested. */
    private static final int DISTANCE_MAX = 4;

    private SettingsKeys() {}

    /** Returns the names of a group's settings, which are the component names of its record. */
    private static List<String> componentsOf(Class<? extends Record> group) {
        return Stream.of(group.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
    }

    /** Returns the full name of every setting, with its group or {@code members[].} as a prefix. */
    public static List<String> all() {
        Stream<String> grouped = GROUPS.entrySet().stream()
                .flatMap(group -> group.getValue().stream().map(key -> group.getKey() + key));
        Stream<String> ofMember = MEMBER.stream().map(key -> "members[]." + key);
        return Stream.concat(grouped, ofMember)
                .filter(key -> !GROUPS.containsKey(key + ".") && !key.equals("members"))
                .toList();
    }

    /** Whether a setting or a group has this name, at any level. */
    static boolean isName(String name) {
        return MEMBER.contains(name) || GROUPS.values().stream().anyMatch(names -> names.contains(name));
    }

    /** Returns advice for the unknown setting {@code key} under {@code prefix}. */
    static String advice(String prefix, String key, List<String> known) {
        if (prefix.isEmpty() && key.equals("adaptiveTiming")) {
            return "delete it: without a profile and times of its own, a cluster chooses its timing itself";
        }
        if (prefix.isEmpty() && key.equals("dataFormat")) {
            return "delete it: every cluster gets the newest storage format";
        }
        int dot = key.indexOf('.');
        String parent = dot < 0 ? null : nearest(key.substring(0, dot), TOP);
        if (parent != null && GROUPS.containsKey(parent + ".")) {
            return nestingAdvice(parent, key.substring(dot + 1));
        }
        for (var group : GROUPS.entrySet()) {
            // Suggest no group for a misplaced "port", which more likely means the peer or client port.
            if (group.getValue().contains(key) && !key.equals("port")) {
                return group.getKey().isEmpty()
                        ? "did you mean " + key + " at the top level?"
                        : "did you mean " + group.getKey() + key + "?";
            }
        }
        String nearest = nearest(key, known);
        if (nearest != null) {
            return "did you mean " + prefix + nearest + "?";
        }
        return "allowed: " + String.join(", ", known);
    }

    /**
     * Explains how to nest a setting in YAML, for a user who has copied its dotted name from a message or the manual.
     */
    private static String nestingAdvice(String group, String key) {
        List<String> known = GROUPS.get(group + ".");
        String name = known.contains(key) ? key : nearest(key, known);
        return "nest it, as in " + group
                + (name == null ? ": {NAME: VALUE}; allowed: " + String.join(", ", known) : ": {" + name + ": VALUE}");
    }

    /** The known name that is most like {@code key}, or null if none is much like it. */
    static String nearest(String key, List<String> known) {
        String small = key.toLowerCase(Locale.ROOT);
        String nearest = null;
        int smallest = Math.max(1, Math.min(key.length() / 3, DISTANCE_MAX)) + 1;
        for (String name : known) {
            String other = name.toLowerCase(Locale.ROOT);
            boolean begins = small.length() >= 3 && (other.startsWith(small) || small.startsWith(other));
            int distance = begins ? 1 : distance(small, other);
            if (distance < smallest) {
                nearest = name;
                smallest = distance;
            }
        }
        return nearest;
    }

    /** How many letters must be added, taken away or changed (Levenshtein). */
    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, 1 + Math.min(row[j - 1], row[j]));
            }
        }
        return row[b.length()];
    }
}
