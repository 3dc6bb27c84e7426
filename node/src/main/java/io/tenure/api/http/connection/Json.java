package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyVersion;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/** Writes JSON. User data becomes a string, or Base64 under another field name if it is not valid UTF-8. */
public final class Json {
    /** Characters beyond U+FFFF are escaped. The loops do not share a pool of buffers, so they do not contend. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .build();

    @FunctionalInterface
    public interface Fields {
        void write(JsonGenerator json);
    }

    /**
     * Keeps each full buffer of the generator in an array of its own. A growing array would soon take whole regions of
     * the heap, and far more than the response is counted for.
     */
    private static final class Pieces extends OutputStream {
        private final List<ByteString> written = new ArrayList<>(1);

        @Override
        public void write(int unit) {
            write(new byte[] {(byte) unit}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            written.add(ByteString.copyFrom(bytes, offset, length));
        }
    }

    private Json() {}

    /** Returns a JSON object on one line, followed by a newline. */
    public static ByteString object(Fields fields) {
        Pieces bytes = new Pieces();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
            json.writeRaw('\n');
        }
        return ByteString.copyFrom(bytes.written);
    }

    public static void writeBytes(JsonGenerator json, String name, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            json.writeStringProperty(name, bytes.toStringUtf8());
        } else {
            json.writeBinaryProperty(name + "Base64", bytes.toByteArray());
        }
    }

    /** Writes the key, its revision and its lease, and its value if that is requested and exists. */
    public static void writeKey(JsonGenerator json, ByteString key, KeyVersion version, boolean withValue) {
        writeBytes(json, "key", key);
        if (withValue && version.hasValue()) {
            writeBytes(json, "value", version.getValue());
        }
        json.writeNumberProperty("revision", revision(version));
        writeLease(json, version.getLease());
    }

    /** Writes the ID of an etcd lease, unless it is 0. It is a string, because JavaScript would round a number. */
    public static void writeLease(JsonGenerator json, long lease) {
        if (lease != 0) {
            json.writeStringProperty("lease", LeaseKeys.hex(lease));
        }
    }

    /** Truncates a value without splitting a UTF-8 character. */
    public static ByteString beginningOf(ByteString value, int bytesMax) {
        int end = Math.min(value.size(), bytesMax);
        for (int back = 0; back < 3 && end > 0 && end < value.size() && (value.byteAt(end) & 0xC0) == 0x80; back++) {
            end--;
        }
        return value.substring(0, end);
    }

    /** Writes the TTL of a listed key. Only the leader knows when a kept key expires, so it has its whole TTL. */
    public static void writeExpiry(JsonGenerator json, KeyVersion version) {
        if (version.getKept()) {
            json.writeBooleanProperty("kept", true);
        }
        if (version.getDeadlineMillis() > 0) {
            json.writeNumberProperty("expiryTime", version.getDeadlineMillis());
        }
    }

    /** Returns the revision as the SDK reports it: 0 for an absent key, and -1 if the cluster has no revisions yet. */
    public static long revision(KeyVersion version) {
        return version.hasValue() && version.getRevision() == 0 ? -1 : version.getRevision();
    }
}
