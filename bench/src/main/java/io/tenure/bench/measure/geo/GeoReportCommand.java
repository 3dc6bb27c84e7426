package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.network.RttTable;
import io.tenure.command.InputFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** {@code bench.jar geo-report}, which merges the results of all hosts. */
@Command(
        name = "geo-report",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Merges the results of geo-client into one report.",
            "Exit code 3: the results are invalid, because the leader changed during the measurement."
        })
public final class GeoReportCommand implements Callable<Integer> {
    private static final int FILE_BYTES_MAX = 64 << 20;
    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();
    private static final int LEADER_CHANGED = 3;

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "one result file per region")
    private List<Path> files;

    @Option(names = "--out", paramLabel = "DIR", description = "where the results go (here)")
    private Path out = Path.of(".");

    @Option(
            names = "--faults",
            paramLabel = "DIR",
            description = "a directory for each fault: fault.json, and the output of each geo-client watch")
    private Path faults;

    @Option(names = "--fault-seconds", paramLabel = "S", description = "seconds recorded after each fault")
    private double faultSeconds = 6;

    @Option(names = "--fact", paramLabel = "NAME=TEXT", description = "a note for the report; may be repeated")
    private Map<String, String> facts = new LinkedHashMap<>();

    @Mixin
    private LayoutOptions layout;

    @Override
    public Integer call() throws IOException {
        Map<String, ClientResults> clients = new LinkedHashMap<>();
        for (Path file : files) {
            ClientResults client = JSON.readValue(read(file), ClientResults.class);
            clients.put(client.region(), client);
        }
        RttTable trips = trips(clients);
        Set<String> leaders =
                clients.values().stream().map(ClientResults::leader).collect(Collectors.toSet());
        if (leaders.size() > 1 || leaders.contains("")) {
            System.err.println("geo-report: the leader changed while it was measured");
            clients.values().stream()
                    .flatMap(client -> client.troubles().stream())
                    .forEach(trouble -> System.err.println("  " + trouble));
            return LEADER_CHANGED;
        }
        String leader = leaders.iterator().next();
        GeoResults results = results(clients, trips, leader);
        System.out.println(ResultFiles.write(out, results));
        results.printGoals();
        return 0;
    }

    private static RttTable trips(Map<String, ClientResults> clients) {
        List<String> regions = clients.values().iterator().next().regions();
        if (!clients.keySet().containsAll(regions)) {
            throw new IllegalStateException("results of " + clients.keySet() + ", and nodes in " + regions);
        }
        return RttTable.of(regions, (from, to) -> clients.get(from).roundTrips().get(regions.indexOf(to)));
    }

    private GeoResults results(Map<String, ClientResults> clients, RttTable trips, String leader) throws IOException {
        List<RegionFigures> figures = new ArrayList<>();
        List<String> troubles = new ArrayList<>();
        Map<String, String> hosts = new LinkedHashMap<>();
        for (String region : trips.regions()) {
            ClientResults client = clients.get(region);
            figures.addAll(client.figures());
            troubles.addAll(client.troubles());
            hosts.put("host in " + region, client.host());
        }
        Map<String, String> plan = new LinkedHashMap<>();
        plan.put("date", LocalDate.now(ZoneOffset.UTC).toString());
        plan.putAll(facts);
        SystemNote note = new SystemNote(TenureSystem.NAME, TenureSystem.version(), TenureSystem.SETTINGS, List.of());
        SystemResults system = new SystemResults(
                note, leader, figures, timelines(), troubles, layout.holders(trips.regions(), ""), layout.fastWrites());
        return new GeoResults(
                "Across regions: " + String.join(", ", trips.regions()),
                "Each node runs on its own host",
                null,
                trips,
                hosts,
                plan,
                List.of(system),
                List.of("Network partitions were not tested; they need --local."),
                system.fastWrites().inUse() ? Goals.ofFastWrites(system, trips) : Goals.of(system, trips));
    }

    /** Returns the timelines of the faults in chronological order. */
    private List<FaultTimeline> timelines() throws IOException {
        if (faults == null) {
            return List.of();
        }
        SortedMap<Long, FaultTimeline> timelines = new TreeMap<>();
        for (Path directory : filesIn(faults)) {
            Path what = directory.resolve("fault.json");
            RecordedFault fault = JSON.readValue(read(what), RecordedFault.class);
            List<ClientRecording> clients = new ArrayList<>();
            for (Path file : filesIn(directory)) {
                if (!file.equals(what)) {
                    List<String> lines = read(file).lines().toList();
                    clients.add(JSON.readValue(lines.get(lines.size() - 1), ClientRecording.class));
                }
            }
            timelines.put(fault.strike(), fault.with(clients, faultSeconds));
        }
        return List.copyOf(timelines.values());
    }

    private static String read(Path file) throws IOException {
        return new String(InputFile.read(file, FILE_BYTES_MAX), StandardCharsets.UTF_8);
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
