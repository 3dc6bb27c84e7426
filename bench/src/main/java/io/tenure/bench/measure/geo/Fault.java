package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;

/** Something that happens to the leader, or to another node, while clients of all regions are at work. */
interface Fault {
    /** A word for tables and options. */
    String name();

    /** What happens, and what heals it. */
    String description();

    /** Lets it happen to the leader; it may last until {@link #heal}. */
    void strike(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException;

    /** Makes the cluster whole again; the nodes may need some time for it. */
    void heal(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException;
}
