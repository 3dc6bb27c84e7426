package io.tenure.cli.directory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides how long the files of vanished registrations stay. If most of a directory's registrations vanish, they have
 * probably only lost the cluster. A file therefore leaves only after its directory has had enough live ones for a whole
 * period, in which the others can vanish too, or return. It uses no clock or file.
 */
final class HeldFiles {
    private final Duration period;
    private Set<String> lastRegistered;

    /** For each held file, how many live registrations its directory had just before it vanished. */
    private final Map<String, Long> held = new HashMap<>();

    /** For those whose directory has enough live registrations, since when. */
    private final Map<String, Long> leavingSinceNanos = new HashMap<>();

    HeldFiles(Duration period, Set<String> registrations) {
        this.period = period;
        lastRegistered = new HashSet<>(registrations);
    }

    /** A key can get its TTL without an event, so this may be the first sign that it is a registration. */
    void onExpired(String name) {
        lastRegistered.add(name);
    }

    void onDeleted(String name) {
        lastRegistered.remove(name);
        held.remove(name);
    }

    /** Time without a cluster shows nothing about the other registrations. */
    void onOutage(long nowNanos) {
        leavingSinceNanos.replaceAll((name, since) -> nowNanos);
    }

    /** Takes the keys that have a TTL now, and returns the files to hold. An orphan is a file without a key. */
    Set<String> update(Set<String> nowLive, Predicate<String> isShown, Predicate<String> isOrphan, long nowNanos) {
        Map<String, Long> before = countByDirectory(lastRegistered);
        lastRegistered.forEach(leavingSinceNanos::remove);
        lastRegistered.forEach(name -> held.putIfAbsent(name, before.get(directoryOf(name))));
        held.keySet().removeIf(name -> period.isZero() || !isOrphan.test(name));
        lastRegistered = new HashSet<>(nowLive);
        onSwitched(isShown, nowNanos);
        leavingSinceNanos.forEach((name, since) -> {
            if (isOver(since, nowNanos)) {
                held.remove(name);
            }
        });
        leavingSinceNanos.keySet().retainAll(held.keySet());
        return new TreeSet<>(held.keySet());
    }

    /** Starts and ends the periods. A registration may fail the check, so it counts only once it has its file. */
    void onSwitched(Predicate<String> isShown, long nowNanos) {
        Set<String> doubted =
                doubtedDirectories(lastRegistered.stream().filter(isShown).collect(Collectors.toSet()));
        held.keySet().forEach(name -> leavingSinceNanos.putIfAbsent(name, nowNanos));
        leavingSinceNanos.keySet().removeIf(name -> doubted.contains(directoryOf(name)));
    }

    private Set<String> doubtedDirectories(Set<String> registrations) {
        Map<String, Long> alive = countByDirectory(registrations);
        Map<String, Long> missing = countByDirectory(held.keySet());
        Set<String> doubted = new HashSet<>();
        held.forEach((name, before) -> {
            long count = alive.getOrDefault(directoryOf(name), 0L);
            // An instance that keeps crashing under new names leaves many files, but its directory does not shrink.
            if (count < missing.get(directoryOf(name)) && 2 * count < before) {
                doubted.add(directoryOf(name));
            }
        });
        return doubted;
    }

    boolean isReleaseDue(long nowNanos) {
        return leavingSinceNanos.values().stream().anyMatch(since -> isOver(since, nowNanos));
    }

    private boolean isOver(long sinceNanos, long nowNanos) {
        return Duration.ofNanos(nowNanos - sinceNanos).compareTo(period) >= 0;
    }

    private static Map<String, Long> countByDirectory(Set<String> names) {
        return names.stream().collect(Collectors.groupingBy(HeldFiles::directoryOf, Collectors.counting()));
    }

    static String directoryOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }
}
