package io.tenure.cli.directory;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Searches for registrations that pass the check together, after a revision has failed it. A frozen name keeps its
 * present file, or stays without one.
 *
 * @param live the registrations that have a key
 * @param changed those of them whose values are new
 * @param held the files that should stay without a key
 * @param shown the files that the directory has now
 */
record Selection(Set<String> live, List<String> changed, Set<String> held, Set<String> shown, Check check) {
    interface Check {
        boolean passes(Set<String> frozen) throws IOException;
    }

    /** Returns the names to freeze, or nothing if the whole revision must be rejected. */
    Optional<Set<String>> find() throws IOException {
        Set<String> frozen = new HashSet<>(changed);
        Set<String> all = new HashSet<>(changed);
        all.addAll(held);
        if (!all.isEmpty() && check.passes(frozen)) {
            // Live registrations go first, because a held file may conflict with its replacement.
            frozen = toggle(List.copyOf(held), toggle(changed, frozen));
        } else if (held.isEmpty() || changed.isEmpty()) {
            return Optional.empty();
        } else {
            // The check may refuse an empty list, so it needs the held files or their replacements.
            frozen = check.passes(all) ? toggle(changed, all) : Set.of();
        }
        return emptiesADirectory(frozen) ? Optional.empty() : Optional.of(frozen);
    }

    /** Freezes or unfreezes as many of the names as pass. It halves a group that fails, so that it needs few checks. */
    private Set<String> toggle(List<String> names, Set<String> frozen) throws IOException {
        Set<String> next = new HashSet<>(frozen);
        next.addAll(names);
        names.stream().filter(frozen::contains).forEach(next::remove);
        if (names.isEmpty() || check.passes(next)) {
            return next;
        }
        int half = names.size() / 2;
        return half == 0 ? frozen : toggle(names.subList(half, names.size()), toggle(names.subList(0, half), frozen));
    }

    /** Outdated backends are better than none, for example if all have restarted with the same typo. */
    private boolean emptiesADirectory(Set<String> frozen) {
        Set<String> needed = directoriesOf(Stream.concat(live.stream(), held.stream()));
        needed.retainAll(directoriesOf(shown.stream()));
        Stream<String> kept = frozen.stream().filter(shown::contains);
        Stream<String> current = live.stream().filter(name -> !frozen.contains(name));
        return !directoriesOf(Stream.concat(kept, current)).containsAll(needed);
    }

    private static Set<String> directoriesOf(Stream<String> names) {
        return names.map(HeldFiles::directoryOf).collect(Collectors.toCollection(HashSet::new));
    }
}
