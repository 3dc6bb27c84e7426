package io.tenure.reference.ports;

import static io.tenure.reference.ports.HttpMeaning.ERROR;
import static io.tenure.reference.ports.HttpMeaning.describe;
import static io.tenure.reference.ports.HttpMeaning.encode;
import static io.tenure.reference.ports.HttpMeaning.fields;
import static io.tenure.reference.ports.HttpMeaning.named;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Differences;
import io.tenure.reference.Scans;
import io.tenure.reference.Store;
import io.tenure.reference.ports.HttpMeaning.Request;
import io.tenure.reference.ports.HttpMeaning.Wording;
import io.tenure.reference.random.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Draws the requests of the HTTP port that are one transaction, each with its meaning.
 *
 * @param slackMillis by how much a time in a response about these keys may differ from that of the model
 * @param hasId whether the caller adds a request ID to each write
 */
public record RandomHttpRequests(Arguments draw, ToLongFunction<List<ByteString>> slackMillis, boolean hasId) {
    public static final List<Function<RandomHttpRequests, HttpMeaning>> WRITES = List.of(
            RandomHttpRequests::put,
            RandomHttpRequests::delete,
            RandomHttpRequests::changeTtl,
            RandomHttpRequests::transaction,
            RandomHttpRequests::deleteRange);

    /** Lists of entity tags, in which {@code $} stands for a revision. */
    private static final List<String> TAGS =
            List.of("*", "\"$\"", "\"$\"", "W/\"$\"", "\"a,b\", \"$\"", "\"$\" ,\"999999999\"", "\"0$\"");

    /** A request that selects a range. {@code span} is null if the start is behind the end. */
    public record Selection(Request request, KeySpan span, String prefix) {}

    public RandomHttpRequests(Arguments draw, long slackMillis, boolean hasId) {
        this(draw, _ -> slackMillis, hasId);
    }

    public HttpMeaning next() {
        return draw.oneIn(3)
                ? draw.oneIn(3) ? readTtl() : get()
                : draw.pick(WRITES).apply(this);
    }

    private ByteString key() {
        return draw.oneIn(2) ? draw.key() : draw.presentKey();
    }

    private static KeyStep.Builder step(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key).setReturnPrevious(kind == StepKind.GET);
    }

    private static TransactionRequest only(KeyStep.Builder step) {
        return TransactionRequest.newBuilder().addSteps(step).build();
    }

    /** In a path, unlike in a query, these characters may stand for themselves. */
    private String path(ByteString key) {
        String path = "/keys/" + encode(key);
        return draw.oneIn(2)
                ? path
                : path.replace("%2b", "+").replace("%26", "&").replace("%3d", "=");
    }

    private static String absent(ByteString key) {
        return describe(404, null, named(key, ERROR));
    }

    private static String tag(long revision) {
        return "\"" + revision + "\"";
    }

    /** Returns a revision that is often the key's. */
    private long revision(ByteString key) {
        return Math.max(0, draw.version(key).getRevision() + (draw.oneIn(3) ? draw.around(0) : 0));
    }

    /** Returns a parameter that is true, in any of its spellings. */
    public String flag(String name) {
        return name + draw.pick(List.of("", "=true", "=1"));
    }

    public HttpMeaning get() {
        ByteString key = key();
        boolean isRaw = draw.oneIn(3);
        long tagged = revision(key);
        Map<String, String> headers = new TreeMap<>();
        Stream.of("If-Match", "If-None-Match")
                .filter(_ -> draw.oneIn(3))
                .forEach(header -> headers.put(header, draw.pick(TAGS).replace("$", "" + tagged)));
        // Only If-None-Match accepts a weak tag.
        String wanted = headers.getOrDefault("If-Match", "*").replaceAll("W/.*", "");
        String known = headers.getOrDefault("If-None-Match", "");
        Request request = new Request("GET", path(key), headers, ByteString.EMPTY);
        Wording wording = (reply, _, _) -> {
            KeyVersion found = reply.getSteps(0).getPrevious();
            Predicate<String> matches = tags -> tags.equals("*") || tags.contains(tag(found.getRevision()));
            if (!found.hasValue()) {
                return absent(key);
            } else if (!matches.test(wanted)) {
                return describe(412, null, fields(key, found, ERROR));
            }
            Object body = isRaw ? Patterns.letters(found.getValue()) : fields(key, found, Map.of());
            boolean isKnown = matches.test(known);
            return describe(isKnown ? 304 : 200, tag(found.getRevision()), isKnown ? "" : body);
        };
        return new HttpMeaning(
                "KEY", isRaw ? request.with(flag("raw")) : request, only(step(StepKind.GET, key)), wording);
    }

    public HttpMeaning put() {
        KeyStep.Builder step = step(StepKind.SET, key()).setValue(draw.value());
        String query = draw.oneIn(3) ? "?ttlMillis=" + ttl(step) : "";
        Wording wording =
                (_, revision, _) -> describe(200, tag(revision), named(step.getKey(), Map.of("revision", revision)));
        return conditional("KEY", "PUT", path(step.getKey()) + query, step, wording);
    }

    /** Gives a step a TTL, which is rarely 0 and so invalid. */
    private long ttl(KeyStep.Builder step) {
        return step.setMillisFromNow(draw.oneIn(15) ? 0 : draw.ttlMillis()).getMillisFromNow();
    }

    private static boolean hasBadTtl(KeyStep step) {
        return step.hasMillisFromNow() && step.getMillisFromNow() == 0;
    }

    public HttpMeaning delete() {
        ByteString key = key();
        Wording wording = (reply, _, _) ->
                reply.getChanged() ? describe(200, null, named(key, Map.of("deleted", true))) : absent(key);
        return conditional("KEY", "DELETE", path(key), step(StepKind.DELETE, key), wording);
    }

    public HttpMeaning readTtl() {
        ByteString key = key();
        Request request = Request.of("GET", "/ttl?key=" + encode(key));
        return new HttpMeaning("TTL", request, only(step(StepKind.GET, key)), lifetime(key, true));
    }

    public HttpMeaning changeTtl() {
        KeyStep.Builder step = step(StepKind.EXPIRE, key());
        String query = draw.oneIn(3) ? "" : "&ttlMillis=" + ttl(step) + (draw.oneIn(3) ? "&" + flag("keep") : "");
        String target = "/ttl?key=" + encode(step.getKey()) + query;
        return conditional("TTL", query.isEmpty() ? "DELETE" : "PUT", target, step, lifetime(step.getKey(), false));
    }

    private Wording lifetime(ByteString key, boolean isRead) {
        return (reply, _, nowMillis) -> {
            StepReply result = reply.getSteps(0);
            Map<String, Object> fields = result(key, result, nowMillis);
            fields.put(
                    "expiryTime",
                    result.getDeadlineMillis() == 0 ? (Object) 0 : about(key, result.getDeadlineMillis()));
            if (isRead) {
                fields.put("valueBytes", result.getNumber());
            }
            return result.getRevision() == 0 ? absent(key) : describe(200, null, fields);
        };
    }

    private String about(ByteString key, long millis) {
        long slack = slackMillis.applyAsLong(List.of(key));
        return Patterns.between(millis - slack, millis + slack);
    }

    private Map<String, Object> result(ByteString key, StepReply result, long nowMillis) {
        KeyVersion version = KeyVersion.newBuilder()
                .setRevision(result.getRevision())
                .setLease(result.getLease())
                .build();
        Map<String, Object> fields = fields(key, version, Map.of());
        fields.put(
                "ttlMillis",
                result.getDeadlineMillis() == 0 ? null : about(key, result.getDeadlineMillis() - nowMillis));
        return fields;
    }

    /** Adds If-Match or If-None-Match to some writes. */
    private HttpMeaning conditional(String route, String method, String target, KeyStep.Builder step, Wording ifHeld) {
        ByteString key = step.getKey();
        long revision = revision(key);
        TransactionRequest.Builder txn = only(step).toBuilder();
        Map<String, String> headers = new TreeMap<>();
        Function<String, KeyCondition.Builder> add = header -> {
            headers.put(header.replaceAll(":.*", ""), header.replaceAll(".*: ", ""));
            return txn.addConditionsBuilder().setKey(key);
        };
        // No key has these revisions.
        String others = hasId || draw.oneIn(2) ? "" : "\"1\", \"999999999\", ";
        switch (draw.random().nextInt(16)) {
            case 0 -> add.apply("If-Match: *").setPresent(true);
            case 1 -> add.apply("If-None-Match: *").setPresent(false);
            case 2, 3 -> add.apply("If-Match: " + others + tag(revision)).setRevision(revision);
            case 4 -> add.apply("If-Match: " + revision).setRevision(revision);
            case 5 -> add.apply("If-None-Match: W/" + tag(revision)).setRevisionNot(revision);
            case 6 ->
                add.apply("If-Match: " + (draw.oneIn(2) ? "W/" + tag(revision) : "\"x\""))
                        .setRevision(-1);
            case 7 -> {
                add.apply("If-None-Match: \"a,b\", " + tag(revision)).setRevisionNot(revision);
                add.apply("If-Match: *").setPresent(true);
            }
            case 8 -> {
                long other = revision(key);
                add.apply("If-Match: " + tag(revision)).setRevision(revision);
                add.apply("If-None-Match: " + tag(other)).setRevisionNot(other);
            }
            default -> {}
        }
        boolean needsKey = hasId && route.equals("TTL") && !headers.isEmpty();
        if (needsKey) {
            txn.addConditionsBuilder().setKey(key).setPresent(true);
        }
        return new HttpMeaning(
                route,
                new Request(method, target, headers, step.getValue()),
                hasBadTtl(step.build()) ? null : txn.build(),
                (reply, at, nowMillis) -> reply.getHeld()
                        ? ifHeld.of(reply, at, nowMillis)
                        : describe(412, null, fields(key, reply.getFailedKey(), ERROR)));
    }

    /** Selects the keys that a prefix, a start and an end all allow. */
    public Selection select(String method, String path) {
        Request request = Request.of(method, path);
        String prefix =
                draw.oneIn(5) ? "" : draw.oneIn(4) ? draw.textKey().replaceFirst("[^/]*\\z", "") : draw.prefix();
        request =
                prefix.isEmpty() && draw.oneIn(2) ? request : request.with("prefix=" + encode(Arguments.text(prefix)));
        KeySpan.Builder span = Scans.prefix(Arguments.text(prefix)).toBuilder();
        if (draw.oneIn(4)) {
            ByteString start = key();
            request = request.with("start=" + encode(start).replace("%20", "+"));
            span.setStart(Store.ORDER.compare(start, span.getStart()) > 0 ? start : span.getStart());
        }
        if (draw.oneIn(4)) {
            ByteString end = key();
            request = request.with("end=" + encode(end));
            span.setEnd(!span.hasEnd() || Store.ORDER.compare(end, span.getEnd()) < 0 ? end : span.getEnd());
        }
        boolean isValid = !span.hasEnd() || Store.ORDER.compare(span.getStart(), span.getEnd()) <= 0;
        return new Selection(request, isValid ? span.build() : null, prefix);
    }

    public HttpMeaning deleteRange() {
        Selection range = select("DELETE", "/keys");
        KeySpan span = range.span;
        boolean saysAll = draw.oneIn(2);
        boolean isValid = span != null && (saysAll || !span.equals(KeySpan.getDefaultInstance()));
        return new HttpMeaning(
                "LIST",
                saysAll ? range.request.with(flag("all")) : range.request,
                isValid
                        ? only(step(StepKind.DELETE_RANGE, span.getStart())
                                .setEnd(span.hasEnd() ? span.getEnd() : Differences.FIRST_HIDDEN_KEY))
                        : null,
                (reply, revision, _) -> describe(
                        200,
                        null,
                        reply.getChanged()
                                ? Map.of("count", reply.getSteps(0).getNumber(), "revision", revision)
                                : Map.of("count", 0)));
    }

    public HttpMeaning transaction() {
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        int countMax = Math.min(draw.sizes().pageKeysMax(), 8);
        List<Object> conditions = Stream.<Object>generate(() -> respelled(condition(txn.addConditionsBuilder())))
                .limit(draw.oneIn(2) ? 0 : draw.oneIn(2) ? 1 : draw.count(countMax))
                .toList();
        List<Object> steps = Stream.<Object>generate(() -> respelled(operation(txn.addStepsBuilder())))
                .limit(draw.oneIn(12) ? 0 : draw.count(countMax))
                .toList();
        int count = Math.max(conditions.size(), steps.size());
        boolean isValid = count > 0
                && count <= draw.sizes().pageKeysMax()
                && txn.getStepsList().stream().noneMatch(RandomHttpRequests::hasBadTtl);
        byte[] body =
                JsonMapper.shared().writeValueAsBytes(new TreeMap<>(Map.of("conditions", conditions, "steps", steps)));
        return new HttpMeaning(
                "TRANSACTION",
                new Request("POST", "/txn", Map.of("Content-Type", "application/json"), ByteString.copyFrom(body)),
                isValid ? txn.build() : null,
                (reply, revision, nowMillis) ->
                        reply.getHeld() ? done(txn.build(), reply, revision, nowMillis) : conflict(txn.build(), reply));
    }

    /** Writes some texts in Base64, and some whole numbers as floats. */
    private Map<String, Object> respelled(Map<String, Object> json) {
        Map<String, Object> result = new TreeMap<>();
        json.forEach((name, value) -> {
            if (value instanceof String text && name.matches("key|value") && draw.oneIn(5)) {
                result.put(name + "Base64", Arguments.text(text).toByteArray());
            } else if (value instanceof Long number && Math.abs((double) number) < 0x1p53 && draw.oneIn(5)) {
                result.put(name, number.doubleValue());
            } else {
                result.put(name, value);
            }
        });
        return result;
    }

    private Map<String, Object> condition(KeyCondition.Builder condition) {
        ByteString key = condition.setKey(key()).getKey();
        KeyVersion known = draw.version(draw.oneIn(6) ? key() : key);
        Map<String, Object> json = named(key, Map.of());
        switch (draw.random().nextInt(4)) {
            case 0 -> json.put("exists", condition.setPresent(known.hasValue()).getPresent());
            case 1 -> json.put("revision", condition.setRevision(revision(key)).getRevision());
            case 2 ->
                HttpMeaning.put(
                        json, "value", condition.setValue(known.getValue()).getValue());
            default -> {
                long millis = Math.max(0, known.getDeadlineMillis() + (draw.oneIn(4) ? draw.around(0) : 0));
                boolean isKnown = draw.version(key).getLease() == 0;
                json.put(
                        "expiryTime",
                        condition.setDeadlineMillis(isKnown ? millis : 0).getDeadlineMillis());
            }
        }
        return json;
    }

    private Map<String, Object> operation(KeyStep.Builder step) {
        String name = draw.pick(List.of("get", "set", "set", "delete", "add", "append", "expire", "persist"));
        StepKind kind = StepKind.valueOf(name.replace("persist", "expire").toUpperCase(Locale.ROOT));
        step.mergeFrom(step(kind, kind == StepKind.ADD ? draw.key() : key()).build());
        Map<String, Object> json = named(step.getKey(), Map.of("op", name));
        if (kind == StepKind.SET || kind == StepKind.APPEND) {
            HttpMeaning.put(json, "value", step.setValue(draw.value()).getValue());
        }
        if (kind == StepKind.ADD) {
            json.put("amount", step.setAmount(draw.amount()).getAmount());
        } else if (name.equals("expire") || (kind == StepKind.SET && draw.oneIn(3))) {
            json.put("ttlMillis", ttl(step));
            if (draw.oneIn(3)) {
                // A key with so long a TTL is not kept.
                json.put(kind == StepKind.SET ? "keepTtl" : "keep", kind != StepKind.SET && draw.oneIn(2));
            }
        } else if (kind == StepKind.SET && draw.oneIn(2)) {
            json.put("keepTtl", (draw.oneIn(4) ? step : step.setMillisLater(0)).hasMillisLater());
        }
        return json;
    }

    private String done(TransactionRequest txn, TransactionReply reply, long revision, long nowMillis) {
        List<Object> results = new ArrayList<>();
        Map<String, Object> json = new TreeMap<>(Map.of("changed", reply.getChanged(), "results", results));
        for (KeyStep step : txn.getStepsList()) {
            StepReply result = reply.getSteps(results.size());
            Map<String, Object> fields = result(step.getKey(), result, nowMillis);
            results.add(
                    result.getPrevious().hasValue()
                            ? HttpMeaning.put(
                                    fields, "value", result.getPrevious().getValue())
                            : fields);
            switch (step.getKind()) {
                case DELETE -> fields.put("deleted", result.getChanged());
                case ADD -> fields.put("sum", result.getNumber());
                case GET, APPEND -> fields.put("valueBytes", result.getNumber());
                default -> {}
            }
            if (txn.getStepsCount() == 1 && step.getKind() == StepKind.ADD) {
                json.put("sum", result.getNumber());
            }
        }
        if (reply.getChanged()) {
            json.put("revision", revision);
        }
        return describe(200, null, json);
    }

    private static String conflict(TransactionRequest txn, TransactionReply reply) {
        int step = reply.getFailedAt() - txn.getConditionsCount();
        ByteString key = step < 0
                ? txn.getConditions(reply.getFailedAt()).getKey()
                : txn.getSteps(step).getKey();
        Map<String, Object> json = fields(key, reply.getFailedKey(), ERROR);
        json.put(step < 0 ? "failedCondition" : "failedStep", step < 0 ? reply.getFailedAt() : step);
        return describe(409, null, json);
    }
}
