package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;

/**
 * Kills the follower in a region that holds a read lease. A system without read leases loses its follower in the same
 * region.
 */
record HolderCrash(String region) implements Fault {
    static final String NAME = "holder";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "kill -9 of the follower in " + region + "; then it is started again";
    }

    @Override
    public void inject(GeoSystem system, Wan wan, String leader) throws InterruptedException {
        system.kill(region);
    }

    @Override
    public void heal(GeoSystem system, Wan wan, String leader) throws IOException {
        system.start(region);
    }
}
