package io.tenure.bench.measure.compare;

import java.util.List;

/**
 * The description of a system in the report.
 *
 * @param name the name on the command line
 * @param title the display name
 * @param settings one phrase for each chosen setting
 * @param caveats one sentence for each limitation of the results
 */
record SystemInfo(String name, String title, String version, List<String> settings, List<String> caveats) {
    SystemInfo {
        settings = List.copyOf(settings);
        caveats = List.copyOf(caveats);
    }
}
