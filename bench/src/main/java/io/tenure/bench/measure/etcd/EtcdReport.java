package io.tenure.bench.measure.etcd;

import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.measure.etcd.ClusterRun.Window;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Collects the figures of all rounds, and builds the report. */
final class EtcdReport {
    private final Map<Row, Map<Store, List<Window>>> windows = new EnumMap<>(Row.class);
    private final Map<String, Map<Store, List<Double>>> figures = new LinkedHashMap<>();
    private final List<String> remarks = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    void add(Row row, Store store, Window window) {
        samples(windows, row, store).add(window);
    }

    void add(String title, Store store, double value) {
        Progress.print(store + ": " + title + ": " + Rounded.of(value));
        samples(figures, title, store).add(value);
    }

    private static <K, V> List<V> samples(Map<K, Map<Store, List<V>>> all, K key, Store store) {
        return all.computeIfAbsent(key, _ -> new EnumMap<>(Store.class)).computeIfAbsent(store, _ -> new ArrayList<>());
    }

    void addRemark(String remark) {
        Progress.print(remark);
        remarks.add(remark + ".");
    }

    void addFailure(String failure) {
        Progress.print("FAILED: " + failure);
        failures.add(failure);
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    String markdown(List<String> method) {
        ReportPage page = new ReportPage();
        page.heading(1, "Tenure and etcd through etcd's API");
        page.paragraph("One gRPC client drives both systems. Each has three nodes on this machine, and syncs every"
                + " write to disk. A cell has the median and the range of the rounds. A ratio is Tenure's median"
                + " divided by etcd's.");
        if (!windows.isEmpty()) {
            addLoads(page);
        }
        if (!figures.isEmpty()) {
            page.heading(2, "Other figures");
            List<List<String>> rows = new ArrayList<>();
            figures.forEach((title, values) -> rows.add(line(title, compared(values, Double::doubleValue))));
            page.table(List.of("Figure", "Tenure", "etcd", "Ratio"), rows);
        }
        addList(page, "Failures", failures);
        addList(page, "Remarks", remarks);
        addList(page, "Method", method);
        return page.markdown();
    }

    private void addLoads(ReportPage page) {
        page.heading(2, "Throughput and CPU time");
        page.paragraph("The CPU time is that of all three servers, in microseconds for each request, event or list.");
        addTable(page, "a second", Window::perSecond, "CPU time", Window::serverCpu);
        page.heading(2, "Latency");
        page.paragraph("The times are in milliseconds. Those of events count from the start of their write.");
        addTable(page, "p50", Window::p50, "p99", Window::p99);
        page.heading(2, "The client's own cost");
        page.paragraph("The client has one thread, and shares the cores with the servers. So it limits a fast system"
                + " more than a slow one. Its CPU time is in microseconds for each request, event or list.");
        addTable(page, "CPU time", Window::clientCpu, "cores", each -> each.clientCpu() * each.perSecond() / 1e6);
    }

    private void addTable(
            ReportPage page,
            String one,
            ToDoubleFunction<Window> first,
            String other,
            ToDoubleFunction<Window> second) {
        List<List<String>> rows = new ArrayList<>();
        windows.forEach((row, values) -> rows.add(line(
                String.format(Locale.ROOT, "%s; %,d", row.title, row.inFlight),
                Stream.concat(compared(values, first), compared(values, second)))));
        Stream<String> head =
                Stream.of(one, other).flatMap(figure -> Stream.of("Tenure, " + figure, "etcd, " + figure, "Ratio"));
        page.table(line("Request; in flight", head), rows);
    }

    private static List<String> line(String title, Stream<String> cells) {
        return Stream.concat(Stream.of(title), cells).toList();
    }

    private static <T> Stream<String> compared(Map<Store, List<T>> samples, ToDoubleFunction<T> figure) {
        double[] tenure = values(samples, Store.TENURE, figure);
        double[] etcd = values(samples, Store.ETCD, figure);
        double ratio = Median.of(tenure).orElse(Double.NaN) / Median.of(etcd).orElse(Double.NaN);
        return Stream.of(
                Rounded.withRange(tenure), Rounded.withRange(etcd), Double.isFinite(ratio) ? Rounded.of(ratio) : "-");
    }

    private static <T> double[] values(Map<Store, List<T>> samples, Store store, ToDoubleFunction<T> figure) {
        return samples.getOrDefault(store, List.of()).stream()
                .mapToDouble(figure)
                .toArray();
    }

    private static void addList(ReportPage page, String heading, List<String> items) {
        if (!items.isEmpty()) {
            page.heading(2, heading);
            page.items(items);
        }
    }
}
