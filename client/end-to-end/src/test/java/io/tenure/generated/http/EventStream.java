package io.tenure.generated.http;

import static io.tenure.reference.ports.HttpMeaning.sorted;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.http.RawHttp;
import io.tenure.client.logic.value.PositionToken;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import io.tenure.reference.ports.HttpMeaning;
import io.tenure.reference.ports.HttpMeaning.Request;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RandomHttpRequests;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** One watch as server-sent events, which must be the changes of the model. */
final class EventStream implements Run.Watcher {
    private final Run run;
    private final RawHttp http;
    private final KeySpan span;
    private long seen;

    private EventStream(Run run, RawHttp http, KeySpan span, long seen) {
        this.run = run;
        this.http = http;
        this.span = span;
        this.seen = seen;
    }

    static void open(Run run) throws IOException {
        List<EventStream> open = run.watchers(EventStream.class);
        if (open.size() == 2) {
            open.getFirst().http.close();
            run.watchers().remove(open.getFirst());
        }
        Arguments draw = run.draw();
        RandomHttpRequests.Selection range = HttpCalls.requests(run, false).select("GET", "/watch");
        ByteString key = draw.oneIn(5) ? draw.pick(draw.keys()) : null;
        KeySpan span = key == null ? range.span() : Scans.only(key);
        Request request = key == null ? range.request() : Request.of("GET", "/watch?key=" + HttpMeaning.encode(key));
        int start = draw.random().nextInt(4);
        long after = start < 2 ? run.present() : Math.clamp(draw.revision(), run.historyStart(), run.present());
        RawHttp http = Response.open(
                run,
                run.node(),
                switch (start) {
                    case 0 -> request;
                    case 1 -> request.with("list");
                    case 2 -> request.with("after=" + PositionToken.of(after));
                    default ->
                        new Request(
                                "GET",
                                request.with("list").target(),
                                Map.of("Last-Event-ID", PositionToken.of(after)),
                                request.body());
                });
        run.cluster().connection("events " + draw.random().nextLong(), RawHttp.class, () -> http);
        if (Response.readFrom(http).isRefused(span != null && !run.user().mayRead(span), span == null)) {
            http.close();
            return;
        }
        EventStream stream = new EventStream(run, http, span, after);
        assertThat(http.readBlock()).startsWith("event: progress");
        if (start == 1) {
            stream.compareListing();
        }
        run.watchers().add(stream);
    }

    /** Returns the data of the next event that has changes. Progress must stay behind a change that is due. */
    private Map<?, ?> next(long dueRevision) throws IOException {
        while (true) {
            List<String> event = http.readBlock();
            Map<?, ?> data = HttpMeaning.parse(Patterns.bytes(event.getLast().substring("data: ".length())));
            if (event.contains("event: changes")) {
                Response.API.checkEvent(JsonMapper.shared().valueToTree(data));
                assertThat(event).contains("id: " + data.get("position"));
                return data;
            } else if (!event.contains("event: trouble")) {
                assertThat(event).startsWith("event: progress");
                assertThat(PositionToken.parse((String) data.get("position")))
                        .as("progress")
                        .isLessThan(dueRevision);
            }
        }
    }

    private void compareListing() throws IOException {
        List<Object> found = new ArrayList<>();
        Map<?, ?> data = null;
        while (data == null || data.get("complete").equals(false)) {
            boolean isFirst = data == null;
            data = next(0);
            assertThat(List.of(data.get("startsOver"), data.get("resync"))).isEqualTo(List.of(isFirst, true));
            found.addAll((List<?>) data.get("changes"));
        }
        assertThat(sorted(found))
                .isEqualTo(sorted(Scans.all(run.model(), span, seen).stream()
                        .map(row -> HttpMeaning.fields(row.getKey(), row.getVersion(), Map.of()))
                        .toList()));
    }

    static Map<String, Object> fields(PastChange change) {
        KeyState watched = Scans.asWatched(change);
        Map<String, Object> more = watched.getExpired()
                ? Map.of("deleted", true, "expired", true)
                : watched.getVersion().hasValue() ? Map.of() : Map.of("deleted", true);
        return HttpMeaning.fields(change.getKey(), watched.getVersion(), more);
    }

    /** Each event has all changes up to its position. */
    @Override
    public void catchUp(long revision) throws IOException {
        for (List<PastChange> due = changes(revision); !due.isEmpty(); due = changes(revision)) {
            Map<?, ?> data = next(due.getFirst().getRevision());
            long position = PositionToken.parse((String) data.get("position"));
            List<?> changes =
                    changes(position).stream().map(EventStream::fields).toList();
            data.remove("position");
            assertThat(sorted(data))
                    .isEqualTo(
                            sorted(Map.of("startsOver", false, "resync", false, "complete", true, "changes", changes)));
            seen = position;
            run.succeeded("http WATCH");
        }
    }

    private List<PastChange> changes(long upTo) {
        return run.model().history(span, seen, upTo).stream()
                .filter(change -> change.getKind() != PastChange.Kind.TTL_CHANGED)
                .toList();
    }
}
