package io.tenure.generated.http;

import static io.tenure.reference.ports.HttpMeaning.sorted;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.PositionToken;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.generated.sdk.SdkWrites;
import io.tenure.generated.sdk.Typed;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.reference.Scans;
import io.tenure.reference.ports.HttpMeaning;
import io.tenure.reference.ports.HttpMeaning.Request;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RandomHttpRequests;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The responses that come in pages: the keys of a range, and the changes of a key. */
final class Listings {
    private static final int LIMIT_DEFAULT = 3;
    private static final int HISTORY_VALUE_BYTES_MAX = 128;

    /** The state that the parameter {@code at} names. */
    record Past(String parameter, long revision) {
        static Past draw(Run run) {
            long revision = Math.max(run.historyStart(), run.draw().revision());
            return run.draw().oneIn(3) ? new Past("at=now", run.present()) : new Past("at=" + revision, revision);
        }

        boolean isRefused(Run run, Response response, KeySpan span, boolean isInvalid) {
            if (response.isRefused(!run.user().mayRead(span), isInvalid || revision > run.newest())) {
                return true;
            }
            Grounds grounds = Grounds.ofPast(run, span, revision);
            if (grounds.isGone() || (grounds.mayBeGone() && response.status() == 410)) {
                assertThat(response.status()).as("the status within a deletion").isEqualTo(410);
                return true;
            }
            assertThat(response.headers()).as(response.describe()).containsKey("tenure-revision");
            assertThat(Long.parseLong(response.headers().get("tenure-revision")))
                    .isBetween(revision, parameter.equals("at=now") ? run.newest() : revision);
            return false;
        }
    }

    private Listings() {}

    static void keys(Run run) throws IOException {
        Arguments draw = run.draw();
        RandomHttpRequests requests = HttpCalls.requests(run, false);
        RandomHttpRequests.Selection range = requests.select("GET", "/keys");
        Past past = draw.oneIn(2) ? Past.draw(run) : null;
        int limit = draw.oneIn(2) ? 1 : draw.random().nextInt(Cluster.SIZES.pageKeysMax() + 2);
        int valueBytesMax = draw.oneIn(3) ? draw.random().nextInt(4) : -1;
        ScanRequest.Builder scan =
                ScanRequest.newBuilder().setReverse(draw.oneIn(3)).setKeysOnly(draw.oneIn(4));
        Request request = limit == LIMIT_DEFAULT && draw.oneIn(2)
                ? range.request()
                : range.request().with("limit=" + limit);
        request = scan.getReverse() ? request.with(requests.flag("reverse")) : request;
        request = scan.getKeysOnly() ? request.with(requests.flag("keysOnly")) : request;
        request = valueBytesMax < 0 ? request : request.with("valueBytesMax=" + valueBytesMax);
        if (draw.oneIn(past == null ? 2 : 20)) {
            ByteString delimiters = Arguments.text(draw.pick(List.of("/", "/", "b", " /")));
            scan.getGroupingBuilder()
                    .setDelimiters(delimiters)
                    .setPrefixLength(Arguments.text(range.prefix()).size());
            request = request.with("delimiters=" + HttpMeaning.encode(delimiters));
        }
        Response first = Response.to(run, past == null ? request : request.with(past.parameter()));
        boolean isInvalid = limit > Cluster.SIZES.pageKeysMax() || (past != null && (limit == 0 || scan.hasGrouping()));
        if (range.span() == null) {
            first.isRefused(false, true);
        } else if (past == null
                ? !first.isRefused(!run.user().mayRead(range.span()), isInvalid)
                : !past.isRefused(run, first, range.span(), isInvalid)) {
            scan.setSpan(range.span()).setLimit(limit);
            comparePages(run, first, scan.build(), past, valueBytesMax);
            run.succeeded("http LIST");
        }
    }

    private static void comparePages(Run run, Response first, ScanRequest scan, Past past, int valueBytesMax)
            throws IOException {
        long revision = past == null ? run.present() : past.revision();
        ScanReply all = Scans.page(run.model(), scan.toBuilder().setLimit(1000).build(), revision);
        List<KeyState> left = all.getKeysList();
        for (Response response = first; response != null; ) {
            Map<?, ?> json = response.json();
            // A page of the past can end earlier, because it counts more bytes for each key.
            List<KeyState> page = past == null
                    ? Scans.firstPage(left, scan.getLimit(), Limits.PAGE_BYTES_MAX)
                    : left.stream()
                            .limit(Math.clamp(((List<?>) json.get("keys")).size(), 1, scan.getLimit()))
                            .toList();
            Map<String, Object> expected = new TreeMap<>(Map.of("position", json.get("position")));
            assertThat(PositionToken.parse((String) json.get("position")))
                    .isBetween(revision, past == null || past.parameter().equals("at=now") ? run.newest() : revision);
            expected.put(
                    "keys",
                    page.stream()
                            .filter(row -> row.getFolderCount() == 0)
                            .map(row -> entry(row, scan.getKeysOnly(), valueBytesMax, past == null ? 0 : 600_000))
                            .toList());
            if (scan.hasGrouping()) {
                expected.put(
                        "prefixes",
                        page.stream()
                                .filter(row -> row.getFolderCount() > 0)
                                .map(row -> HttpMeaning.put(
                                        new TreeMap<>(Map.of("count", row.getFolderCount())),
                                        "prefix",
                                        Scans.folderOf(row.getKey(), scan.getGrouping())
                                                .orElseThrow()))
                                .toList());
            }
            long count = left.stream()
                    .mapToLong(row -> Math.max(1, row.getFolderCount()))
                    .sum();
            expected.put(
                    past == null ? "count" : "at",
                    past == null ? count : PositionToken.parse((String) json.get("position")));
            left = left.subList(page.size(), left.size());
            // A read of the past may find out only on a further page that no key is left.
            boolean hasNext = !page.isEmpty() && (!left.isEmpty() || (past != null && json.containsKey("next")));
            if (hasNext) {
                expected.put("next", String.valueOf(json.get("next")));
            }
            Patterns.require(response.describe(), HttpMeaning.describe(200, null, expected), "The page");
            if (past != null) {
                assertThat(json.get("at"))
                        .as("the state of a later page")
                        .isEqualTo(first.json().get("at"));
                SdkWrites.execute(
                        run, Typed.only(Typed.set(run.draw().key(), run.draw().value())));
            }
            response = hasNext ? Response.to(run, Request.of("GET", (String) json.get("next"))) : null;
        }
    }

    private static Map<String, Object> entry(KeyState row, boolean isKeyOnly, int valueBytesMax, long slackMillis) {
        KeyVersion.Builder version = row.getVersion().toBuilder();
        Map<String, Object> more = new TreeMap<>();
        long deadline = version.getDeadlineMillis();
        if (deadline != 0) {
            more.put(
                    "expiryTime",
                    deadline < 0 ? "<text>" : Patterns.between(deadline - slackMillis, deadline + slackMillis));
        }
        if (deadline < 0) {
            more.put("kept", true);
        }
        if (valueBytesMax >= 0 && !isKeyOnly) {
            ByteString value = version.getValue();
            more.put("valueBytes", value.size());
            version.setValue(cut(value, valueBytesMax));
        }
        return HttpMeaning.fields(row.getKey(), (isKeyOnly ? version.clearValue() : version).build(), more);
    }

    /** A value is cut before the first byte of a character. */
    private static ByteString cut(ByteString value, int bytesMax) {
        int end = Math.min(bytesMax, value.size());
        while (end > 0 && end < value.size() && (value.byteAt(end) & 0xc0) == 0x80) {
            end--;
        }
        return value.substring(0, end);
    }

    /** The state at the time of a change has that change, unless the node cannot tell or show that state. */
    private static void readAtTime(Run run, ByteString key, String time, long revision) throws IOException {
        String zoned = Instant.parse(time)
                .atOffset(ZoneOffset.of(run.draw().pick(List.of("Z", "+05:30", "-08:00"))))
                .toString();
        String at = run.draw().oneIn(2) ? zoned : zoned.replace("+", "%2B");
        Response response = Response.to(run, Request.of("GET", "/keys/" + HttpMeaning.encode(key) + "?raw&at=" + at));
        if (response.status() != 410) {
            assertThat(response.headers())
                    .as("%s", response.body().toStringUtf8())
                    .containsKey("tenure-revision");
            long state = Long.parseLong(response.headers().get("tenure-revision"));
            assertThat(state).isBetween(revision, run.newest());
            KeyVersion version = run.model().version(key, state);
            assertThat(response.status() == 404 ? null : response.body())
                    .isEqualTo(version.hasValue() ? version.getValue() : null);
        }
    }

    /** The last page has the value from before the oldest change that is known. */
    private static void compareEarlier(Run run, ByteString key, Map<?, ?> page) {
        if (page.get("earlier") instanceof Map<?, ?> earlier && revisionOf(earlier) > run.historyStart()) {
            ByteString value = run.model().version(key, revisionOf(earlier)).getValue();
            Map<String, Object> expected = new TreeMap<>(Map.of("valueBytes", value.size()));
            HttpMeaning.put(expected, "value", cut(value, HISTORY_VALUE_BYTES_MAX));
            earlier.keySet().retainAll(expected.keySet());
            assertThat(sorted(earlier)).isEqualTo(sorted(expected));
        }
    }

    private static long revisionOf(Map<?, ?> change) {
        return ((Number) change.get("revision")).longValue();
    }

    static void history(Run run) throws IOException {
        Arguments draw = run.draw();
        ByteString key = draw.oneIn(2) ? draw.key() : draw.presentKey();
        int limit = draw.oneIn(2) ? LIMIT_DEFAULT : draw.random().nextInt(5);
        long before = draw.oneIn(3) ? draw.revision() : Long.MAX_VALUE;
        boolean hides = draw.oneIn(3);
        Request request = Request.of("GET", "/history?key=" + HttpMeaning.encode(key));
        request = limit == LIMIT_DEFAULT ? request : request.with("limit=" + limit);
        request = before == Long.MAX_VALUE ? request : request.with("before=" + before);
        Response response = Response.to(run, hides ? request.with("hideTtlChanges") : request);
        if (response.isRefused(
                !run.user().mayRead(key),
                limit == 0 || limit > Cluster.SIZES.pageKeysMax() || key.size() > Cluster.SIZES.keyBytesMax())) {
            return;
        }
        List<Object> found = new ArrayList<>();
        while (response != null) {
            Map<?, ?> page = response.json();
            assertThat((List<?>) page.get("changes")).as(response.describe()).hasSizeLessThanOrEqualTo(limit);
            for (Object each : (List<?>) page.get("changes")) {
                Map<?, ?> change = (Map<?, ?>) each;
                if (revisionOf(change) > run.historyStart()) {
                    if (change.get("time") instanceof String time && draw.oneIn(3)) {
                        readAtTime(run, key, time, revisionOf(change));
                    }
                    change.keySet().removeAll(List.of("time", "user", "userUnknown"));
                    found.add(change);
                }
            }
            compareEarlier(run, key, page);
            assertThat(page.get("next")).isNotEqualTo(request.target());
            request = page.get("next") instanceof String next ? Request.of("GET", next) : null;
            response = request == null ? null : Response.to(run, request);
        }
        List<PastChange> changes =
                run.model().history(Scans.only(key), run.historyStart(), Math.min(before - 1, run.present()));
        assertThat(sorted(found))
                .isEqualTo(sorted(changes.reversed().stream()
                        .filter(change -> !hides || change.getKind() != PastChange.Kind.TTL_CHANGED)
                        .map(Listings::fields)
                        .toList()));
        run.succeeded("http HISTORY");
    }

    private static Map<String, Object> fields(PastChange change) {
        Map<String, Object> fields = EventStream.fields(change);
        fields.keySet().removeAll(List.of("key", "keyBase64"));
        if (change.getKind() == PastChange.Kind.TTL_CHANGED) {
            fields = new TreeMap<>(Map.of("revision", change.getRevision(), "ttlChanged", true));
        } else if (change.getKind() == PastChange.Kind.WRITTEN) {
            ByteString shown = cut(change.getValue(), HISTORY_VALUE_BYTES_MAX);
            fields.keySet().removeAll(List.of("value", "valueBase64"));
            HttpMeaning.put(fields, "value", shown)
                    .put("valueBytes", change.getValue().size());
            fields.compute("truncated", (_, _) -> shown.equals(change.getValue()) ? null : true);
            fields.compute(
                    "lease",
                    (_, _) -> change.getLease() == 0 ? null : HexFormat.of().toHexDigits(change.getLease()));
        }
        fields.compute("hasTtl", (_, _) -> change.getDeadlineMillis() == 0 ? null : true);
        return fields;
    }
}
