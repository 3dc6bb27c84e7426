package io.tenure.bench.measure.geo;

import java.util.List;

/**
 * The description of a system in the report.
 *
 * @param settings one phrase for each chosen setting
 * @param caveats one sentence for each limitation of the results
 */
record SystemNote(String name, String version, List<String> settings, List<String> caveats) {
    SystemNote {
        settings = List.copyOf(settings);
        caveats = List.copyOf(caveats);
    }
}
