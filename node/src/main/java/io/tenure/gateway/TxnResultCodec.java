package io.tenure.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.model.request.Response;
import io.tenure.model.request.TxnResult;
import io.tenure.model.request.VersionedValue;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;

/** Encodes transaction results and keys for the wire, on any thread. Values are immutable and are not copied. */
public final class TxnResultCodec {
    private TxnResultCodec() {}

    /** {@code index} is the transaction's log index, which becomes the revision of the keys that it changed. */
    public static TransactionReply encode(TxnResult result, long index) {
        TransactionReply.Builder reply = TransactionReply.newBuilder()
                .setHeld(result.held())
                .setChanged(result.changed())
                .setSettled(result.settled())
                .setForgotten(result.forgotten())
                .setFailedAt(result.failedAt())
                .setTimeMillis(result.timeMillis());
        if (result.failedKey() != null) {
            reply.setFailedKey(encode(result.failedKey(), index));
        }
        for (TxnResult.Step step : result.steps()) {
            StepReply.Builder encoded = StepReply.newBuilder()
                    .setSkipped(step.skipped())
                    .setChanged(step.changed())
                    .setRevision(revision(step.revision(), index))
                    .setDeadlineMillis(step.deadlineMillis())
                    .setLease(step.lease())
                    .setNumber(step.number())
                    .setDecimal(step.decimal());
            reply.addSteps(step.previous() == null ? encoded : encoded.setPrevious(encode(step.previous(), index)));
        }
        return reply.build();
    }

    private static KeyVersion encode(VersionedValue version, long index) {
        return version.value() == null
                ? KeyVersion.getDefaultInstance()
                : KeyVersion.newBuilder()
                        .setValue(UnsafeByteOperations.unsafeWrap(version.value()))
                        .setRevision(revision(version.revision(), index))
                        .setDeadlineMillis(version.deadlineMillis())
                        .setLease(version.lease())
                        .build();
    }

    private static long revision(long evaluated, long index) {
        return evaluated == VersionedValue.OWN_REVISION ? index : evaluated;
    }

    /** Encodes a {@link KeyValue} record as of this cluster time. Null means that the key is absent. */
    static KeyVersion version(byte[] keyValue, long clusterMillis) {
        return keyValue == null
                ? KeyVersion.getDefaultInstance()
                : KeyVersion.newBuilder()
                        .setValue(value(keyValue))
                        .setRevision(KeyValue.revision(keyValue))
                        .setDeadlineMillis(KeptTtl.expiryAt(clusterMillis, KeyValue.deadlineMillis(keyValue)))
                        .setKept(KeptTtl.in(KeyValue.deadlineMillis(keyValue)) > 0)
                        .setLease(KeyValue.lease(keyValue))
                        .build();
    }

    static ByteString value(byte[] keyValue) {
        return UnsafeByteOperations.unsafeWrap(keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue));
    }

    static ScanReply page(Response.Page page, long clusterMillis) {
        ScanReply.Builder reply = ScanReply.newBuilder().setCount(page.count());
        for (int i = 0; i < page.found().size(); i++) {
            byte[] keyValue = page.found().get(i);
            reply.addKeys(KeyState.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(
                            keyValue, KeyValue.keyStart(), KeyValue.keyLength(keyValue)))
                    .setVersion(version(keyValue, clusterMillis))
                    .setFolderCount(
                            page.folderCounts().isEmpty()
                                    ? 0
                                    : page.folderCounts().get(i)));
        }
        return reply.build();
    }
}
