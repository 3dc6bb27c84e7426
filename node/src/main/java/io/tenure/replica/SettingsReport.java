package io.tenure.replica;

import io.tenure.config.ByTiming;
import io.tenure.config.Settings;
import io.tenure.config.SettingsPlacement;
import io.tenure.protocol.SharedSettings;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Describes a node's own values of the {@link SharedSettings}. Voters compare these texts, so do not reword them. */
final class SettingsReport {
    private static final String UNSET = "no value";

    private SettingsReport() {}

    static List<String> numberNames(Settings settings) {
        SettingsPlacement placement = settings.placement();
        return List.of(
                SharedSettings.TIMING.numberName(timing(settings)),
                SharedSettings.EARLY_COMMIT.numberName(text(settings.earlyCommit())),
                SharedSettings.PREFERRED_REGION.numberName(Objects.toString(placement.preferredRegion(), UNSET)),
                SharedSettings.BY_LATENCY.numberName(Objects.toString(placement.byLatency(), UNSET)),
                SharedSettings.BY_HEALTH.numberName(text(placement.byHealth())),
                SharedSettings.SETTLE_MILLIS.numberName(Integer.toString(placement.settleMillis())));
    }

    private static String timing(Settings settings) {
        String profile = "profile " + settings.profile().name().toLowerCase(Locale.ROOT);
        Settings.Timing times = settings.timing();
        // Only a node with the unchanged times of its profile can have fast failover.
        return settings.profile() == Settings.Profile.AUTO || times.fastFailover()
                ? profile
                : profile + " with heartbeat " + times.heartbeatMillis() + " ms, lease " + times.leaseMillis()
                        + " ms, election timeout " + times.electionTimeoutMinMillis() + ".."
                        + times.electionTimeoutMaxMillis() + " ms";
    }

    private static String text(ByTiming<Boolean> setting) {
        return setting.lan().equals(setting.geo()) ? setting.geo().toString() : UNSET;
    }
}
