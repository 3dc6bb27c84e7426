package io.tenure.config;

import io.tenure.config.Settings.Profile;
import java.util.function.Function;

/**
 * A setting whose default follows the timing that the node chooses. Both values are the same if the file sets it, or
 * fixes the timing.
 */
public record ByTiming<T>(T lan, T geo) {
    public static <T> ByTiming<T> always(T value) {
        return new ByTiming<>(value, value);
    }

    /** Reads a setting for each profile whose timing the node may come to use. */
    static <T> ByTiming<T> read(Profile profile, Function<Profile, T> read) {
        return profile == Profile.AUTO
                ? new ByTiming<>(read.apply(Profile.LAN), read.apply(Profile.GEO))
                : always(read.apply(profile));
    }

    public T get(boolean hasGeoTiming) {
        return hasGeoTiming ? geo : lan;
    }

    /** Returns the words to add in a summary to what holds for {@link #geo}. */
    String condition() {
        return lan.equals(geo) ? "" : " with the timing of geo";
    }
}
