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
 * @param differing all names whose key is new, changed or gone
 * @param held the files that should stay without a key
 * @param departed all files of registrations that have no key any more, including the held ones
 * @param shown the files that the directory has now
 */
record Selection(
        Set<String> live,
        Set<String> differing,
        Set<String> held,
        Set<String> departed,
        Set<String> shown,
        Check check) {
    interface Check {
        boolean passes(Set<String> frozen) throws IOException;
    }

    /** Returns the names to freeze, or nothing if the whole revision must be rejected. */
    Optional<Set<String>> find() throws IOException {
        List<String> changed = live.stream().filter(differing::contains).toList();
        Set<String> changedDirectories = directoriesOf(changed.stream());
        List<String> replaced = departed.stream()
                .filter(name -> !held.contains(name) && changedDirectories.contains(HeldFiles.directoryOf(name)))
                .toList();
        Set<String> frozen = new HashSet<>(changed);
        Set<String> all = new HashSet<>(changed);
        all.addAll(held);
        all.addAll(replaced);
        if (!all.isEmpty() && check.passes(frozen)) {
            // Live registrations go first, because a held file may conflict with its replacement.
            frozen = toggle(List.copyOf(held), toggle(changed, frozen));
            // Outdated backends are better than none, for example if all have restarted with the same typo.
            frozen = toggle(withoutBackend(replaced, frozen), frozen);
        } else if (changed.isEmpty() || all.equals(frozen)) {
            return Optional.empty();
        } else if (check.passes(all)) {
            // The check may refuse an empty list, so it needs the old files or their replacements.
            frozen = new HashSet<>(toggle(changed, all));
            replaced.forEach(frozen::remove);
            frozen.addAll(withoutBackend(replaced, frozen));
        } else {
            // Only the replacements can pass. The held files of other services stay if they can.
            frozen = check.passes(Set.of()) ? toggle(List.copyOf(held), Set.of()) : Set.of();
        }
        return onlyEmptiesServices(all, frozen) ? Optional.empty() : Optional.of(frozen);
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

    /**
     * A service loses its last files only if they block another change. The check may just lack DNS, while the running
     * program still knows the addresses.
     */
    private boolean onlyEmptiesServices(Set<String> candidates, Set<String> frozen) {
        Set<String> lost = Set.copyOf(
                withoutBackend(candidates.stream().filter(shown::contains).toList(), frozen));
        return !lost.isEmpty() && differing.stream().allMatch(name -> frozen.contains(name) || lost.contains(name));
    }

    /** Returns those of the names whose directory would have no file of a registration. */
    private List<String> withoutBackend(List<String> names, Set<String> frozen) {
        Stream<String> kept = frozen.stream().filter(shown::contains);
        Stream<String> current = live.stream().filter(name -> !frozen.contains(name));
        Set<String> served = directoriesOf(Stream.concat(kept, current));
        return names.stream()
                .filter(name -> !served.contains(HeldFiles.directoryOf(name)))
                .toList();
    }

    private static Set<String> directoriesOf(Stream<String> names) {
        return names.map(HeldFiles::directoryOf).collect(Collectors.toCollection(HashSet::new));
    }
}
