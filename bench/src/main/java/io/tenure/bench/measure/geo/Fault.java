package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;

/** A fault that is injected while clients in all regions are running. */
interface Fault {
    /** Returns the name used in reports and options. */
    String name();

    /** Describes the fault and how it is healed. */
    String description();

    /** Injects the fault, which may last until {@link #heal}. */
    void inject(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException;

    /** Ends the fault, without waiting for the nodes to recover. By default, it repairs the network. */
    default void heal(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException {
        wan.restore();
    }
}
