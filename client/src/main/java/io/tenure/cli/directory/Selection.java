package io.tenure.cli.directory;

import static io.tenure.cli.directory.HeldFiles.directoryOf;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Searches for registrations that pass the check together, after a revision has failed it. It finds any choice that
 * passes, and then adds as many backends as it can. A service is a directory of registrations.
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
        boolean passes(Choice choice) throws IOException;
    }

    /** Returns nothing if the whole revision must be rejected. */
    Optional<Choice> find() throws IOException {
        Optional<Choice> start = findStart();
        if (start.isEmpty()) {
            return start;
        }
        Choice choice = settleReplaced(addBackends(start.get()));
        Set<String> emptied = emptiedServices(choice);
        boolean isAcceptable = emptied.isEmpty() || (changesOthers(choice, emptied) && !isOutage(choice, emptied));
        return isAcceptable ? Optional.of(choice) : Optional.empty();
    }

    private Optional<Choice> findStart() throws IOException {
        Choice withoutChanges = postpone(changed());
        Set<Choice> tried = new HashSet<>(Set.of(Choice.FOLLOW_ALL.keep(held)));
        // The check may refuse an empty service, and then needs the old files or their replacements.
        for (Choice choice : List.of(withoutChanges, withoutChanges.keep(held).keep(replaced()), Choice.FOLLOW_ALL)) {
            if (tried.add(choice) && check.passes(choice)) {
                return Optional.of(choice);
            }
        }
        Choice withoutBackends = Choice.FOLLOW_ALL.omit(live);
        return tried.add(withoutBackends) && check.passes(withoutBackends) && havePresentFilesGoneBad()
                ? Optional.of(withoutBackends)
                : Optional.empty();
    }

    /** If not, a new configuration conflicts with working backends, and must not displace them. */
    private boolean havePresentFilesGoneBad() throws IOException {
        return !check.passes(postpone(differing).follow(departed));
    }

    /** Earlier groups win a conflict, such as that between a held file and its replacement. */
    private Choice addBackends(Choice start) throws IOException {
        Choice choice = wherePassing(start, Choice::follow, filter(live, name -> !differing.contains(name)));
        choice = wherePassing(choice, Choice::follow, changed());
        List<String> withBadValue = filter(changed(), choice.omitted()::contains);
        choice = wherePassing(choice, Choice::keep, filter(withBadValue, shown::contains));
        return wherePassing(choice, Choice::keep, List.copyOf(held));
    }

    /** Outdated backends are better than none, for example if all have restarted with the same typo. */
    private Choice settleReplaced(Choice choice) throws IOException {
        Set<String> served = servedServices(choice.follow(replaced()));
        Predicate<String> isNeeded = name -> !served.contains(directoryOf(name));
        Choice withoutNeedless = wherePassing(choice, Choice::follow, filter(replaced(), isNeeded.negate()));
        return wherePassing(withoutNeedless, Choice::keep, filter(replaced(), isNeeded));
    }

    /** Applies the step to as many of the names as pass. It halves a group that fails, so that it needs few checks. */
    private Choice wherePassing(Choice choice, BiFunction<Choice, List<String>, Choice> step, List<String> names)
            throws IOException {
        Choice next = step.apply(choice, names);
        if (next.equals(choice) || check.passes(next)) {
            return next;
        }
        int half = names.size() / 2;
        if (half == 0) {
            return choice;
        }
        Choice withFirstHalf = wherePassing(choice, step, names.subList(0, half));
        return wherePassing(withFirstHalf, step, names.subList(half, names.size()));
    }

    /**
     * A service loses its last files only if they block a change elsewhere. The check may just lack DNS, while the
     * running program still knows the addresses.
     */
    private boolean changesOthers(Choice choice, Set<String> emptied) {
        return differing.stream().anyMatch(name -> choice.follows(name) && !emptied.contains(directoryOf(name)));
    }

    /** If most services fail together, the cause is probably one that they share, such as DNS. */
    private boolean isOutage(Choice choice, Set<String> emptied) {
        boolean isOneDeadService =
                emptied.size() == 1 && choice.omitted().stream().noneMatch(shown::contains);
        return !isOneDeadService && emptied.size() > servedServices(choice).size();
    }

    /** Returns the services that would lose their last file to the check. */
    private Set<String> emptiedServices(Choice choice) {
        Set<String> services = servicesOf(filter(live, shown::contains));
        services.addAll(servicesOf(held));
        services.addAll(servicesOf(replaced()));
        services.removeAll(servedServices(choice));
        return services;
    }

    private Set<String> servedServices(Choice choice) {
        Set<String> services = servicesOf(filter(live, choice::follows));
        services.addAll(servicesOf(choice.kept()));
        return services;
    }

    /** Leaves these names as the directory has them now. */
    private Choice postpone(Collection<String> names) {
        return Choice.FOLLOW_ALL.omit(names).keep(filter(names, shown::contains));
    }

    private List<String> changed() {
        return filter(live, differing::contains);
    }

    /** Returns the deleted registrations whose service has a new or changed one. */
    private List<String> replaced() {
        Set<String> services = servicesOf(changed());
        return filter(departed, name -> !held.contains(name) && services.contains(directoryOf(name)));
    }

    private static List<String> filter(Collection<String> names, Predicate<String> isWanted) {
        return names.stream().filter(isWanted).toList();
    }

    private static Set<String> servicesOf(Collection<String> names) {
        return names.stream().map(HeldFiles::directoryOf).collect(Collectors.toCollection(HashSet::new));
    }
}
