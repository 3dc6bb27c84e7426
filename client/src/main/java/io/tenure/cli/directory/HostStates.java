package io.tenure.cli.directory;

import io.tenure.cli.keys.KeyAnswers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** How far each host is with a job's tree, according to its reports. It uses no clock or client. */
final class HostStates {
    /** How long a host without a report is awaited. After an outage, a live host needs time to write it again. */
    private static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();

    private sealed interface State {
        /** What to print if the wait ends in this state, or null. */
        String problem();
    }

    private record Loaded() implements State {
        @Override
        public String problem() {
            return null;
        }
    }

    private record Behind(HostReport last) implements State {
        @Override
        public String problem() {
            return "timed out; its last report is " + last.toJson();
        }
    }

    private record Missing(HostReport last, long sinceNanos) implements State {
        @Override
        public String problem() {
            return "vanished: its exporter has stopped, or is cut off; its last report is " + last.toJson();
        }
    }

    private record Failed(String problem) implements State {}

    private final String prefix;
    private final Map<String, State> hosts = new TreeMap<>();

    HostStates(String prefix) {
        this.prefix = prefix;
    }

    /** Takes all reports that exist now, with null for a malformed one. The predicate accepts those on the tree. */
    void onReports(Map<String, HostReport> reports, Predicate<HostReport> isCurrent, long nowNanos) {
        hosts.replaceAll((host, state) -> withoutReport(state, nowNanos));
        reports.forEach((host, report) -> hosts.put(host, withReport(hosts.get(host), report, isCurrent)));
    }

    private static State withoutReport(State state, long nowNanos) {
        if (state instanceof Missing missing && nowNanos - missing.sinceNanos >= GRACE_NANOS) {
            return new Failed(missing.problem());
        }
        return state instanceof Behind behind ? new Missing(behind.last, nowNanos) : state;
    }

    private State withReport(State state, HostReport report, Predicate<HostReport> isCurrent) {
        if (report == null || !prefix.equals(report.prefix())) {
            return new Failed("does not report on this prefix; give each prefix its own reports");
        }
        if (!isCurrent.test(report)) {
            return state instanceof Loaded ? state : new Behind(report);
        }
        String advice = "; see the log of its exporter, which tries again after a change or a restart";
        return report.state().equals(HostReport.LOADED)
                ? new Loaded()
                : new Failed(report.state() + ": " + report.reason() + advice);
    }

    void onOutage() {
        hosts.replaceAll((host, state) -> state instanceof Missing missing ? new Behind(missing.last) : state);
    }

    List<String> loaded() {
        return named(state -> state instanceof Loaded);
    }

    List<String> awaited() {
        return named(state -> state instanceof Behind || state instanceof Missing);
    }

    /** Describes each host that has not loaded the tree. */
    List<String> problems() {
        return named(state -> state.problem() != null).stream()
                .map(host ->
                        "host " + KeyAnswers.quote(host) + " " + hosts.get(host).problem())
                .toList();
    }

    String progress() {
        return loaded().size() + " of " + hosts.size() + " hosts have loaded the files"
                + (awaited().isEmpty() ? "" : "; waiting for " + FileTree.quote(awaited()));
    }

    private List<String> named(Predicate<State> isWanted) {
        return hosts.keySet().stream()
                .filter(host -> isWanted.test(hosts.get(host)))
                .toList();
    }
}
