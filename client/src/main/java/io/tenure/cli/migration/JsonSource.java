package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.command.JvmLimits;
import io.tenure.protocol.FileKind;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * Streams keys from JSON: the objects that {@code kv export} writes, arrays of them, and the output of {@code etcdctl
 * get -w json} and {@code consul kv export}.
 */
public final class JsonSource implements Source {
    private static final List<String> FIELDS =
            List.of("key", "keyBase64", "value", "valueBase64", "ttlMillis", "flags", "namespace", "partition");
    private static final String EXAMPLE = "{\"key\":\"a\",\"value\":\"1\"}";

    private static final String NOT_JSON =
            "the input does not begin with a JSON object or array. 'kv import' reads the output of 'kv export',"
                    + " 'consul kv export' and \"etcdctl get --prefix '' -w json\". Without -w json, the output of"
                    + " etcdctl does not show where a value ends";

    /** The string length limit, which fits the largest value in Base64. */
    private static final int STRING_CHARS_MAX = Limits.VALUE_BYTES_MAX_HIGHEST / 2 * 3;

    private static final int DEPTH_MAX = 1000;

    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(STRING_CHARS_MAX)
                    .maxNestingDepth(DEPTH_MAX)
                    .build())
            .build();

    private final JsonParser json;
    private final Skipped skipped = new Skipped();
    private final ConsulKeys consul = new ConsulKeys();
    /** Null outside the output of etcdctl. */
    private EtcdResponse etcd;

    private final boolean allowsEmptyValues;
    private final boolean hasNoBytes;
    /** Where the object that is being read begins; 0 between objects. */
    private int objectLine;

    private boolean hasBegun;

    /**
     * Reads from a stream, which the caller closes. With {@code allowsEmptyValues}, output of etcdctl is accepted even
     * if it looks like that of {@code --keys-only}.
     */
    public JsonSource(InputStream in, boolean allowsEmptyValues) throws IOException {
        this.allowsEmptyValues = allowsEmptyValues;
        PushbackInputStream whole = new PushbackInputStream(in, FileKind.START_BYTES);
        byte[] start = whole.readNBytes(FileKind.START_BYTES);
        hasNoBytes = start.length == 0;
        Optional<String> otherKind = FileKind.explain(start);
        if (otherKind.isPresent()) {
            throw new InvalidInputException("the input " + otherKind.get());
        }
        whole.unread(start);
        try {
            json = PARSERS.createParser(ObjectReadContext.empty(), whole);
        } catch (JacksonIOException e) {
            // Jackson takes some binary data for UTF-32 in an odd byte order, and reports that like a failed read.
            if (String.valueOf(e.getCause().getMessage()).startsWith("Unsupported UCS-4")) {
                throw new InvalidInputException("line 1: " + NOT_JSON, e);
            }
            throw e.getCause();
        }
    }

    boolean hasNoBytes() {
        return hasNoBytes;
    }

    @Override
    public Entry next() throws IOException {
        try {
            return read();
        } catch (JacksonIOException e) {
            throw e.getCause() instanceof CharConversionException
                    ? new InvalidInputException(notText(), e)
                    : e.getCause();
        } catch (StreamConstraintsException e) {
            throw new InvalidInputException(
                    "line " + json.currentLocation().getLineNr()
                            + ": the JSON is too long or too deeply nested; a value can have at most "
                            + Limits.VALUE_BYTES_MAX_HIGHEST + " bytes",
                    e);
        } catch (OutOfMemoryError e) {
            throw new IOException("line " + json.currentLocation().getLineNr() + ": " + JvmLimits.outOfMemory(e), e);
        } catch (JacksonException e) {
            throw new InvalidInputException(syntaxError(e), e);
        }
    }

    @Override
    public Skipped skipped() {
        return skipped;
    }

    @Override
    public Optional<String> warning() {
        return consul.warning();
    }

    private Entry read() throws IOException {
        while (true) {
            if (etcd != null) {
                Entry entry = etcd.next();
                if (entry != null) {
                    return entry;
                }
                etcd = null;
            }
            objectLine = 0;
            if (!findObject()) {
                return null;
            }
            objectLine = json.currentTokenLocation().getLineNr();
            if (json.nextToken() == JsonToken.END_OBJECT || !EtcdResponse.FIELDS.contains(json.currentName())) {
                return readEntry();
            }
            etcd = new EtcdResponse(json, skipped, allowsEmptyValues);
        }
    }

    /**
     * Moves to the start of the next object, into and out of arrays at the top level. Returns false at the end of the
     * input.
     */
    private boolean findObject() throws IOException {
        for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
            if (!hasBegun && !token.isStructStart()) {
                throw new InvalidInputException(JsonFields.at(json.currentTokenLocation()) + NOT_JSON);
            }
            hasBegun = true;
            if (token == JsonToken.START_OBJECT) {
                return true;
            }
            boolean opensTopArray = token == JsonToken.START_ARRAY
                    && json.streamReadContext().getParent().inRoot();
            if (!opensTopArray && token != JsonToken.END_ARRAY) {
                throw new InvalidInputException(JsonFields.at(json.currentTokenLocation()) + "found "
                        + JsonFields.describe(json) + "; expected an object such as " + EXAMPLE);
            }
        }
        return false;
    }

    private Entry readEntry() throws IOException {
        JsonFields fields = new JsonFields(json, FIELDS);
        ByteString key = null;
        ByteString value = null;
        long ttlMillis = 0;
        boolean hasFlags = false;
        ByteString partition = ByteString.EMPTY;
        ByteString namespace = ByteString.EMPTY;
        for (String name = fields.current(); name != null; name = fields.next()) {
            switch (name) {
                case "key", "keyBase64" -> key = readBytes(fields, name, "key", key);
                case "value", "valueBase64" -> value = readBytes(fields, name, "value", value);
                case "flags" -> hasFlags = !fields.isZero();
                case "partition" -> partition = fields.text();
                case "namespace" -> namespace = fields.text();
                default -> ttlMillis = fields.ttlMillis();
            }
        }
        if (key == null || value == null) {
            throw new InvalidInputException("line " + objectLine + ": the field '" + (key == null ? "key" : "value")
                    + "' is missing; expected an object such as " + EXAMPLE);
        }
        boolean isConsul = fields.has("flags") && fields.has("value");
        if (!isConsul && (fields.has("flags") || fields.has("partition") || fields.has("namespace"))) {
            throw new InvalidInputException("line " + objectLine
                    + ": 'flags', 'namespace' and 'partition' belong to an export of Consul, whose objects have"
                    + " 'key', 'flags' and 'value'");
        }
        Entry entry = new Entry(key, value, ttlMillis, objectLine);
        return JsonFields.withinLimits(
                isConsul ? consul.decode(entry, hasFlags, List.of(partition, namespace)) : entry);
    }

    private static ByteString readBytes(JsonFields fields, String name, String textName, ByteString earlier)
            throws IOException {
        if (earlier != null) {
            throw fields.invalid("the object has both '" + textName + "' and '" + textName + "Base64'; remove one");
        }
        return name.equals(textName) ? fields.text() : fields.base64();
    }

    private String syntaxError(JacksonException error) {
        String message = error.getOriginalMessage();
        int line = json.currentLocation().getLineNr();
        if (!hasBegun) {
            return "line " + line + ": " + NOT_JSON;
        }
        if (message.startsWith("Invalid UTF-8")) {
            return notText();
        }
        if (message.startsWith("Unexpected end-of-input")) {
            return "line " + (objectLine == 0 ? line : objectLine) + ": the input ends inside "
                    + (objectLine == 0 ? "an array" : "the object that begins here") + "; it may be truncated";
        }
        return JsonFields.at(error.getLocation() == null ? json.currentLocation() : error.getLocation())
                + "invalid JSON"
                + (objectLine == 0 || objectLine == line ? "" : " in the object that begins on line " + objectLine)
                + ": " + inPlainWords(message) + "; expected objects such as " + EXAMPLE;
    }

    private String notText() {
        return "line " + json.currentLocation().getLineNr()
                + ": the text is not valid UTF-8; save the file as UTF-8, and put binary data into 'keyBase64' or"
                + " 'valueBase64'";
    }

    private static String inPlainWords(String jacksonMessage) {
        if (jacksonMessage.contains("code 65279")) {
            return "a byte order mark is allowed only at the start, so import joined files one by one";
        }
        if (jacksonMessage.startsWith("Unexpected character ('/'")) {
            return "comments are not allowed";
        }
        if (jacksonMessage.startsWith("Unexpected character ('}' (code 125)): was expecting double-quote")) {
            return "a comma is not allowed after the last field";
        }
        if (jacksonMessage.contains("ALLOW_HEXADECIMAL_NUMBERS")) {
            return "hexadecimal numbers are not allowed";
        }
        // The parts that are removed are advice for programmers, and a list of all JSON types.
        return OneLine.of(
                jacksonMessage.replaceFirst(
                        "(?s)(: enable `| \\(for \\w+ starting|: expected a valid value|: was expecting \\(JSON).*",
                        ""),
                Limits.REASON_CHARS_MAX);
    }
}
