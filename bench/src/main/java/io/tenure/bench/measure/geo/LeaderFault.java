package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.network.Matrix;
import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The faults that run by default. */
enum LeaderFault implements Fault {
    CRASH("kill -9 of the leader; then it is started again") {
        @Override
        public void inject(GeoSystem system, Wan wan, String leader) throws InterruptedException {
            system.kill(leader);
        }

        @Override
        public void heal(GeoSystem system, Wan wan, String leader) throws IOException {
            system.start(leader);
        }
    },
    /** Connections stay open, so only timeouts can detect this fault. */
    SILENCE("all traffic to and from the leader is blocked, then restored") {
        @Override
        public void inject(GeoSystem system, Wan wan, String leader) {
            wan.silence(leader);
        }
    },
    STOP("the leader receives SIGTERM; then it is started again") {
        @Override
        public void inject(GeoSystem system, Wan wan, String leader) throws InterruptedException {
            system.stop(leader);
        }

        @Override
        public void heal(GeoSystem system, Wan wan, String leader) throws IOException {
            system.start(leader);
        }
    },
    TRANSFER("leadership is transferred to the next region, then back") {
        @Override
        public void inject(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException {
            List<String> regions = wan.matrix().regions();
            system.lead(regions.get((regions.indexOf(leader) + 1) % regions.size()));
        }

        @Override
        public void heal(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException {
            system.lead(leader);
        }
    },
    /** Clients in the leader's region cannot reach any other node. */
    PARTITION("the leader's region is partitioned together with its clients, then reconnected") {
        @Override
        public void inject(GeoSystem system, Wan wan, String leader) {
            wan.isolate(leader);
        }
    },
    CUTS("the routes marked as cut in the matrix are blocked in one direction, then restored") {
        @Override
        public void inject(GeoSystem system, Wan wan, String leader) {
            wan.cutOneWay();
        }
    };

    static final List<Fault> ALL = List.of(values());

    private final String description;

    LeaderFault(String description) {
        this.description = description;
    }

    @Override
    public String description() {
        return description;
    }

    /** Returns the faults that this matrix supports. */
    static List<Fault> of(Matrix matrix) {
        return ALL.stream()
                .filter(fault -> fault != CUTS || !matrix.cuts().isEmpty())
                .toList();
    }

    /**
     * Looks up faults by name.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    static List<Fault> named(List<String> names) {
        List<Fault> found = new ArrayList<>();
        for (String name : names) {
            found.add(ALL.stream()
                    .filter(fault -> label(fault).equals(name.toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("there is no fault " + name + "; known are "
                            + ALL.stream().map(LeaderFault::label).collect(Collectors.joining(", ")) + ", "
                            + String.join(", ", CutLink.NAME, BulkWriter.NAME, HolderCrash.NAME))));
        }
        return found;
    }

    static String label(Fault fault) {
        return fault.name().toLowerCase(Locale.ROOT);
    }
}
