package io.tenure.bench.measure.geo.network;

import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.command.InputFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The network conditions between all pairs of regions.
 *
 * @param routes the conditions from every region to every region, including itself
 * @param cuts the routes that the fault {@code cuts} blocks, in one direction only
 */
public record Matrix(String name, List<String> regions, Map<Route, LinkConditions> routes, Set<Route> cuts) {
    /** The names of the built-in matrices. */
    public static final List<String> KNOWN = List.of("gcp3", "gcp3us", "gcp5");

    private static final double NANOS_PER_MILLI = 1e6;

    public Matrix {
        regions = List.copyOf(regions);
        routes = Map.copyOf(routes);
        cuts = Set.copyOf(cuts);
    }

    public record Route(String from, String to) {}

    /**
     * Loads a built-in matrix or a matrix file.
     *
     * @throws IllegalArgumentException if the matrix does not exist or is malformed
     */
    public static Matrix of(String nameOrFile) throws IOException {
        if (KNOWN.contains(nameOrFile)) {
            String resource = nameOrFile + ".matrix";
            try (InputStream in = Matrix.class.getResourceAsStream("/io/tenure/bench/measure/geo/" + resource)) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                return MatrixFile.parse(nameOrFile, resource, text.lines().toList());
            }
        }
        Path file = Path.of(nameOrFile);
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw new IllegalArgumentException("there is no matrix " + nameOrFile + "; known are "
                    + String.join(", ", KNOWN) + ", or name a file");
        }
        String name = file.getFileName().toString().replaceFirst("\\.matrix$", "");
        return MatrixFile.parse(name, nameOrFile, MatrixFile.lines(InputFile.read(file, MatrixFile.BYTES_MAX)));
    }

    public LinkConditions route(String from, String to) {
        return routes.get(new Route(from, to));
    }

    /** Returns the round-trip time without jitter. */
    public double roundTripMillis(String from, String to) {
        return (route(from, to).delay().toNanos() + route(to, from).delay().toNanos()) / NANOS_PER_MILLI;
    }

    /** Returns the configured round-trip times between all regions. */
    public RttTable roundTrips() {
        return RttTable.of(regions, this::roundTripMillis);
    }
}
