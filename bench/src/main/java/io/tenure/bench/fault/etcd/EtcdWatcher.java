package io.tenure.bench.fault.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.bench.harness.process.LogLine;
import io.tenure.bench.harness.process.LogText;
import io.tenure.protocol.Spans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Watches a prefix, and keeps resuming at another node, as etcd's clients do after an error. One thread watches, and
 * the result is checked after it has ended.
 */
final class EtcdWatcher {
    private static final Duration TIME_AT_ONE_NODE = Duration.ofSeconds(3);

    /** A change of a key, whose value is null if it was deleted. */
    record Change(long revision, String key, String value) {}

    /** What the watcher has received from one revision on, without being told "compacted". */
    static final class Run {
        final List<Change> changes = new ArrayList<>();
        final long first;
        long last;

        Run(long first) {
            this.first = first;
            last = first - 1;
        }
    }

    private final EtcdEndpoints endpoints;
    private final String prefix;
    private final List<Run> runs = new ArrayList<>(List.of(new Run(1)));
    private int streams;

    EtcdWatcher(EtcdEndpoints endpoints, String prefix) {
        this.endpoints = endpoints;
        this.prefix = prefix;
    }

    /** Watches at one node, until it fails or falls silent, or it is time to move on. */
    void watchAtOneNode() throws InterruptedException {
        Run run = runs.get(runs.size() - 1);
        long endNanos = System.nanoTime() + TIME_AT_ONE_NODE.toNanos();
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(copyFromUtf8(prefix))
                .setRangeEnd(Spans.ofPrefix(copyFromUtf8(prefix)).getEnd())
                .setStartRevision(run.last + 1);
        try (GrpcStream<WatchRequest, WatchResponse> stream = endpoints.any().open(Rpc.WATCH, CallOptions.NONE)) {
            stream.send(WatchRequest.newBuilder().setCreateRequest(create).build());
            while (System.nanoTime() - endNanos < 0) {
                WatchResponse response = stream.next(Duration.ofSeconds(1));
                if (response.getCanceled()) {
                    runs.add(new Run(Math.max(response.getCompactRevision(), run.last + 1)));
                    return;
                }
                streams += response.getCreated() ? 1 : 0;
                take(response, run);
            }
        } catch (GrpcException | TimeoutException expected) {
            // Faults end streams. The next call resumes after the last response.
        }
    }

    private static void take(WatchResponse response, Run run) {
        for (Event event : response.getEventsList()) {
            boolean isPut = event.getType() == Event.EventType.PUT;
            run.changes.add(new Change(
                    event.getKv().getModRevision(),
                    event.getKv().getKey().toStringUtf8(),
                    isPut ? event.getKv().getValue().toStringUtf8() : null));
        }
        if (!response.getCreated()) {
            run.last = response.getHeader().getRevision();
        }
    }

    List<String> verify(LogText log) {
        List<Change> logged = new ArrayList<>();
        long index = log.firstIndex();
        for (String line : log.lines()) {
            for (LogLine.Effect effect : LogLine.effectsOf(line)) {
                if (effect.key().startsWith(prefix)) {
                    logged.add(new Change(index, effect.key(), effect.text()));
                }
            }
            index++;
        }
        return events() == 0 ? List.of("the etcd watch of " + prefix + " got no event") : differences(runs, logged);
    }

    /** Returns a violation for each run that is not exactly the log's changes at its revisions, in their order. */
    static List<String> differences(List<Run> runs, List<Change> logged) {
        List<String> violations = new ArrayList<>();
        for (Run run : runs) {
            List<Change> expected = logged.stream()
                    .filter(change -> change.revision >= run.first && change.revision <= run.last)
                    .toList();
            if (!expected.equals(run.changes)) {
                violations.add("from revision " + run.first + " to " + run.last + ", an etcd watch got "
                        + run.changes.size() + " events, which are not the " + expected.size() + " changes of the log");
            }
        }
        return violations;
    }

    private int events() {
        return runs.stream().mapToInt(run -> run.changes.size()).sum();
    }

    String summary() {
        return "etcd watch of " + prefix + ": " + events() + " events on " + streams + " streams, compacted "
                + (runs.size() - 1) + " times";
    }
}
