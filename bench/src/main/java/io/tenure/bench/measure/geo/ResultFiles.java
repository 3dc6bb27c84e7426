package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Charts;
import io.tenure.bench.harness.load.ReportPage;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Writes the reports, charts and raw histograms of a run. */
final class ResultFiles {
    static final String PICTURE = "geo.png";
    static final String FAULTS = "faults.png";

    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();

    private ResultFiles() {}

    /** Writes all files and returns the Markdown report. */
    static String write(Path directory, GeoResults results) throws IOException {
        Files.createDirectories(directory);
        ReportPage page = GeoReport.of(results, PICTURE);
        Files.writeString(directory.resolve("geo.md"), page.markdown());
        Files.writeString(
                directory.resolve("geo.json"),
                JSON.writerWithDefaultPrettyPrinter().writeValueAsString(results) + "\n");
        Charts.write(directory.resolve(PICTURE), GeoChart.latencies(results));
        if (!results.systems().get(0).timelines().isEmpty()) {
            Charts.write(directory.resolve(FAULTS), GeoChart.faults(results));
        }
        writeHistograms(directory.resolve("geo.hlog"), results);
        return page.markdown();
    }

    /** Writes an HdrHistogram log in nanoseconds. Each histogram is tagged with its system, load and region. */
    private static void writeHistograms(Path file, GeoResults results) throws IOException {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            HistogramLogWriter log = new HistogramLogWriter(out);
            log.outputLogFormatVersion();
            log.outputComment("[latencies in nanoseconds; tags: system/operation/region of the clients]");
            log.outputLegend();
            for (SystemResults system : results.systems()) {
                for (RegionFigures figures : system.figures()) {
                    Histogram latencies = figures.latencies();
                    latencies.setStartTimeStamp(0); // Only the tag identifies a histogram.
                    latencies.setEndTimeStamp(0);
                    latencies.setTag((system.note().name() + "/" + figures.line() + "/" + figures.region())
                            .replaceAll("[, ]+", "_"));
                    log.outputIntervalHistogram(latencies);
                }
            }
            log.close();
        }
    }
}
