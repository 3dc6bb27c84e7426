package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Target;
import java.io.IOException;

/** A client of a system that is compared. */
public interface ComparedClient extends Target {
    /** Returns the leader's ID, or -1 if it is unknown. This call may block. */
    int leader();

    /** Opens the lightest client that has its own session and connections. The caller closes it. */
    Target connectAnother() throws IOException;
}
