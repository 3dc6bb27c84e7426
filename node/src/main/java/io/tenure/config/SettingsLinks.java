package io.tenure.config;

/**
 * How this node uses its connections to other members ({@code links}).
 *
 * @param congestionControl the TCP algorithm of the connections that this node opens
 * @param compress whether entries and snapshots for members in other regions are compressed
 */
public record SettingsLinks(ByTiming<CongestionControl> congestionControl, boolean compress) {
    /** The choices of {@code links.congestionControl}. */
    public enum CongestionControl {
        /** The operating system's default. */
        SYSTEM,
        /** BBR, which keeps its rate when packets are lost. It needs Linux. */
        BBR
    }

    static SettingsLinks read(SettingsSection section, Settings.Profile profile) {
        ByTiming<CongestionControl> algorithm = ByTiming.read(
                profile,
                each -> section.choice(
                        "congestionControl",
                        each == Settings.Profile.GEO ? CongestionControl.BBR : CongestionControl.SYSTEM));
        return new SettingsLinks(algorithm, section.bool("compress", false));
    }

    public boolean usesBbr(boolean hasGeoTiming) {
        return congestionControl.get(hasGeoTiming) == CongestionControl.BBR;
    }

    String summary() {
        return "links to members use "
                + (usesBbr(true) ? "BBR" + congestionControl.condition() : "the system's congestion control")
                + (compress ? ", with compression between regions" : ", without compression");
    }
}
