package io.tenure.bench.fault.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The kernel's totals for all processes of this network namespace. A refused connection does not count as accepted. */
record TcpCounts(long accepted, long refused, long segments) {
    private static final Path FILE = Path.of("/proc/net/snmp");

    /** Returns the counts, which only Linux has. */
    static Optional<TcpCounts> read() throws IOException {
        if (!Files.isReadable(FILE)) {
            return Optional.empty();
        }
        List<List<String>> table = Files.readAllLines(FILE).stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
        return Optional.of(
                new TcpCounts(value(table, "PassiveOpens"), value(table, "AttemptFails"), value(table, "OutSegs")));
    }

    private static long value(List<List<String>> table, String name) {
        return Long.parseLong(table.get(1).get(table.get(0).indexOf(name)));
    }

    String describeSince(TcpCounts before, double seconds) {
        return (accepted - before.accepted) + " new connections, " + (refused - before.refused) + " refused, "
                + Math.round((segments - before.segments) / seconds) + " TCP segments/s";
    }
}
