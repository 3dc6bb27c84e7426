package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Target;
import java.io.IOException;

/** A client of a system that is compared. */
public interface Contender extends Target {
    /** Id of the node that leads, or -1 if that is not known now. May take a while. */
    int leader();

    /** One client more, as small as the system has them: with a session and connections of its own. The caller closes it. */
    Target connectAnother() throws IOException;
}
