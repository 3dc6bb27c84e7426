package io.tenure.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds faulty links, slow disks, full ports and conflicting settings in the status numbers of the members, so that
 * {@code kv} and the console say the same. Any thread may use it.
 */
public final class HealthFindings {
    public static final String DISK_SLOW = "diskSlow";
    public static final String FSYNC_MICROS = "fsyncMicros";

    /** The words in a node's trouble for which {@code kv health} prints it. */
    public static final String DELETION_WAITS = "a large deletion waits for disk space";

    /**
     * One faulty link, disk or setting.
     *
     * @param nodes the two ends of the link, or the members that have the fault
     * @param brief a clause that names the fault
     * @param detail a clause that says what was measured
     * @param advice a sentence
     */
    public record Finding(String code, List<Integer> nodes, String brief, String detail, String advice) {}

    private final Map<Integer, Map<String, Long>> numbers;

    /** {@code numbers} has the status numbers of each member that has responded. */
    public HealthFindings(Map<Integer, Map<String, Long>> numbers) {
        this.numbers = numbers;
    }

    /** The name of the status number that has the {@link LinkState#number} of the link to this peer. */
    public static String stateName(int peer) {
        return "linkTo" + peer;
    }

    public static String rateName(int peer) {
        return stateName(peer) + "BytesPerSecond";
    }

    public List<Finding> among(Collection<Integer> members) {
        TreeSet<Integer> ids = new TreeSet<>(members);
        List<Finding> found = new ArrayList<>();
        for (int one : ids) {
            for (int other : ids.tailSet(one, false)) {
                between(one, other).map(state -> describe(one, other, state)).ifPresent(found::add);
            }
            if (number(one, DISK_SLOW) > 0) {
                found.add(new Finding(
                        "disk_slow",
                        List.of(one),
                        "the disk of node " + one + " is slow",
                        "syncing a write takes about " + number(one, FSYNC_MICROS) / 1000 + " ms",
                        "Check the disk, its IOPS limit, and other programs that use it."));
            }
        }
        ids.forEach(id -> found.addAll(ofFullPorts(id)));
        found.addAll(ofQuorumReads(ids));
        found.addAll(SharedSettings.disagreements(ids, numbers));
        return found;
    }

    private List<Finding> ofFullPorts(int id) {
        return Stream.of(ClientPort.values())
                .filter(port -> ClientPort.isNearLimit(
                        number(id, port.connectionsName()), number(id, port.connectionsMaxName())))
                .map(port -> new Finding(
                        "connections_near_limit",
                        List.of(id),
                        "the " + port.label() + " port of node " + id + " is running out of connections",
                        number(id, port.connectionsName()) + " are open, and applications may have "
                                + number(id, port.connectionsMaxName()),
                        "Run 'kv clients' to see who holds them."))
                .toList();
    }

    private List<Finding> ofQuorumReads(Collection<Integer> members) {
        List<Integer> reporting = members.stream()
                .filter(id -> !numbers.getOrDefault(id, Map.of()).isEmpty())
                .toList();
        List<Integer> without = reporting.stream()
                .filter(id -> !NamedNumbers.hasQuorumReads(numbers.get(id)))
                .toList();
        List<Finding> found = new ArrayList<>();
        if (!without.isEmpty() && without.size() < reporting.size()) {
            found.add(new Finding(
                    "quorum_reads_differ",
                    without,
                    "only some members have quorumReads",
                    "it is off on " + without.stream().map(id -> "node " + id).collect(Collectors.joining(" and "))
                            + ", so reads still rely on clocks",
                    "Give all members the same value, and restart them one at a time."));
        }
        for (int id : reporting) {
            if (!without.contains(id) && number(id, NamedNumbers.READ_LEASE) > 0) {
                found.add(new Finding(
                        "read_lease_unused",
                        List.of(id),
                        "the read lease of node " + id + " is unused",
                        "the node has quorumReads",
                        "Run 'kv members update " + id + " --read-lease off'."));
            }
        }
        return found;
    }

    /**
     * The state of a link, or empty if it is unknown or one end seems to be down. If both ends report, the link is cut
     * only if both say so, because a cut that only one end sees is usually a pause or a restart of the other. One end
     * is enough for a bad link, as it is for moving leadership.
     */
    public Optional<LinkState> between(int one, int other) {
        List<LinkState> ends = Stream.concat(seenBy(one, other).stream(), seenBy(other, one).stream())
                .sorted()
                .toList();
        if (ends.isEmpty() || !isRunning(one, other) || !isRunning(other, one)) {
            return Optional.empty();
        }
        if (ends.contains(LinkState.BAD)) {
            return Optional.of(LinkState.BAD);
        }
        return Optional.of(ends.contains(LinkState.SATURATED) ? LinkState.SATURATED : ends.get(0));
    }

    /** Whether a member has run for long enough to report on this link or, if it reports nothing, answers pings. */
    private boolean isRunning(int member, int peer) {
        return number(member, DISK_SLOW) >= 0
                ? seenBy(member, peer).isPresent()
                : numbers.keySet().stream()
                        .flatMap(each -> seenBy(each, member).stream())
                        .anyMatch(state -> state != LinkState.CUT);
    }

    /** Returns null for a good link. */
    private Finding describe(int one, int other, LinkState state) {
        String code = "link_" + state.label();
        List<Integer> ends = List.of(one, other);
        String brief = "the link between nodes " + one + " and " + other + " is " + state.label();
        String checkRoutes = "Check the routes, firewalls and MTU between their peer ports, in both directions.";
        double megabits = Math.max(number(one, rateName(other)), number(other, rateName(one))) * 8 / 1e6;
        return switch (state) {
            case GOOD -> null;
            case SATURATED ->
                new Finding(
                        code,
                        ends,
                        brief,
                        String.format(Locale.ROOT, "it carries %.1f Mbit/s, and messages wait in queues", megabits),
                        "Slow down bulk writers, or add bandwidth. If the link should carry more, check for packet loss.");
            case BAD ->
                new Finding(
                        code,
                        ends,
                        brief,
                        "pings are often over 200 ms late",
                        "Check for packet loss, and for other traffic that fills the link.");
            case FLAPPING -> new Finding(code, ends, brief, "it works now, but was cut repeatedly", checkRoutes);
            case CUT ->
                refusalAmong(ends)
                        .orElse(new Finding(
                                code, ends, brief, "both nodes run, but their pings get no response", checkRoutes));
        };
    }

    /** A node that is refused has no connections, although the network works. */
    private Optional<Finding> refusalAmong(List<Integer> ends) {
        String brief = "nodes " + ends.get(0) + " and " + ends.get(1) + " are not connected";
        for (int id : ends) {
            if (number(id, NamedNumbers.REFUSED) > 0) {
                return Optional.of(new Finding(
                        "link_refused",
                        ends,
                        brief,
                        "node " + id + " is refused, because it has lost its data or runs on an old copy",
                        "Mount its disk. If the data is gone, stop the node, and run 'tenure rejoin'."));
            }
        }
        if (ends.stream().noneMatch(id -> number(id, NamedNumbers.REFUSED_LINKS) > 0)) {
            return Optional.empty();
        }
        Optional<Integer> empty = ends.stream()
                .filter(id -> number(id, NamedNumbers.AWAITS_INIT) > 0)
                .findFirst();
        return Optional.of(empty.map(id -> new Finding(
                        "link_refused",
                        ends,
                        brief,
                        "node " + id + " has no data, and waits",
                        "Check its disk and its settings."))
                .orElse(new Finding(
                        "link_refused",
                        ends,
                        brief,
                        "a handshake is refused",
                        "The logs of both nodes give the reason.")));
    }

    private Optional<LinkState> seenBy(int member, int peer) {
        long number = number(member, stateName(peer));
        return Stream.of(LinkState.values())
                .filter(state -> state.number() == number)
                .findAny();
    }

    private long number(int member, String name) {
        return numbers.getOrDefault(member, Map.of()).getOrDefault(name, -1L);
    }
}
