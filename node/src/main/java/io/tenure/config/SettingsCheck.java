package io.tenure.config;

/**
 * How often the members compare their data ({@code check}).
 *
 * @param everyMillis the time between two automatic checks; 0 turns them off, including the one after a start
 */
public record SettingsCheck(int everyMillis) {
    private static final int HOUR_MILLIS = 3600 * 1000;
    private static final int WEEK_MILLIS = 7 * 24 * HOUR_MILLIS;

    static SettingsCheck read(SettingsSection section) {
        return new SettingsCheck(section.whole("everyMillis", HOUR_MILLIS, 0, WEEK_MILLIS));
    }

    String summary() {
        return everyMillis == 0 ? "no automatic consistency check" : "consistency check every " + everyMillis + " ms";
    }
}
