package io.tenure.config;

import io.tenure.config.Settings.Member;
import io.tenure.storage.entry.ConfigurationText;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The settings that move leadership automatically ({@code placement}).
 *
 * @param preferredRegion members in this region outrank all others, whatever their priority; null if it is not set
 * @param settleMillis how long a better leader must have been healthy before leadership moves to it
 * @param byLatency whether, among members of equal rank, leadership moves to one with clearly lower client latency;
 *     null if it is not set, see {@link #movesByLatency}
 * @param byHealth whether leadership moves away from a member with cut or bad links, or with a slow disk
 */
public record SettingsPlacement(
        String preferredRegion, int settleMillis, Boolean byLatency, ByTiming<Boolean> byHealth) {
    static final Pattern REGION = ConfigurationText.REGION;
    static final String REGION_ALLOWED = "1..64 letters, digits, dots, dashes, underscores";
    static final int PRIORITY_MAX = ConfigurationText.PRIORITY_MAX;

    private static final int SETTLE_MILLIS = 10_000;
    private static final int SETTLE_MILLIS_MAX = 3_600_000;

    /**
     * Reads the group; {@code members} is empty if the settings need not list them all. Judging a member's health takes
     * at least an election timeout.
     */
    static SettingsPlacement read(
            SettingsSection section, List<Member> members, int electionTimeoutMaxMillis, Settings.Profile profile) {
        String region = section.matching("preferredRegion", false, REGION, REGION_ALLOWED);
        List<String> regions = members.stream()
                .map(Member::region)
                .filter(each -> each != null)
                .distinct()
                .toList();
        if (region != null && !members.isEmpty() && !regions.contains(region)) {
            throw section.refuse(
                    "preferredRegion",
                    region,
                    "no member is in this region",
                    regions.isEmpty() ? "the region of a member; none has one" : String.join(", ", regions));
        }
        return new SettingsPlacement(
                region,
                section.whole(
                        "settleMillis",
                        Math.max(SETTLE_MILLIS, electionTimeoutMaxMillis),
                        electionTimeoutMaxMillis,
                        SETTLE_MILLIS_MAX),
                section.has("byLatency") ? section.bool("byLatency", false) : null,
                ByTiming.read(profile, each -> section.bool("byHealth", each == Settings.Profile.GEO)));
    }

    public boolean movesByLatency(boolean hasGeoTiming) {
        return byLatency == null ? hasGeoTiming : byLatency;
    }

    /** Whether a leader that latency or an operator has chosen stays for a while. Asking for latency turns that off. */
    public boolean holdsLeader() {
        return byLatency == null;
    }

    /** Returns a member's rank. A higher rank is preferred as the leader. */
    public int rank(String region, int priority) {
        boolean preferred = preferredRegion != null && preferredRegion.equals(region);
        return priority + (preferred ? PRIORITY_MAX + 1 : 0);
    }

    String summary(List<Member> members, Settings.Profile profile) {
        ByTiming<Boolean> near = ByTiming.read(profile, each -> movesByLatency(each == Settings.Profile.GEO));
        boolean ranked = members.stream()
                        .mapToInt(member -> rank(member.region(), member.priority()))
                        .distinct()
                        .count()
                > 1;
        String wanted = preferredRegion != null ? "in " + preferredRegion : "of the highest priority";
        String leaves = "leaves a member with cut or bad links or a slow disk" + byHealth.condition();
        if (!ranked && !near.geo()) {
            return byHealth.geo() ? "leadership " + leaves : "leadership is not moved automatically";
        }
        String nearby = near.lan() ? "near the clients" : "near the clients (with the timing of geo)";
        return "leadership returns to a member " + (ranked ? wanted : "") + (ranked && near.geo() ? ", " : "")
                + (near.geo() ? nearby : "") + " that has been healthy for " + settleMillis + " ms"
                + (byHealth.geo() ? ", and " + leaves : "");
    }
}
