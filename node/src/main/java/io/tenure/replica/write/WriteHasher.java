package io.tenure.replica.write;

import com.google.protobuf.ByteString;
import io.tenure.gateway.Write;
import io.tenure.model.ByteStrings;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * Hashes the conditions and steps of a write, to tell a retry from another write with the same request ID. A SET or
 * compare-and-set hashes like its form as a transaction, because a retry may arrive in either form. A collision only
 * makes a different write pass for a retry. Confined to the Raft agent's thread.
 */
final class WriteHasher {
    private final CRC32C checksum = new CRC32C();

    /** Collects the fields, so that a small write needs only one call of the checksum. */
    private final ByteBuffer fields = ByteBuffer.allocate(8 << 10);

    int hash(Write write) {
        add(write.isCompareAndSet() ? 1 : 0);
        if (write.isCompareAndSet()) {
            add(KeyCondition.TestCase.REVISION.getNumber());
            add(write.key());
            add(write.revision());
        }
        add(StepKind.SET.getNumber());
        add(write.key());
        add(write.value());
        return finish();
    }

    int hash(TransactionRequest transaction) {
        add(transaction.getConditionsCount());
        transaction.getConditionsList().forEach(this::add);
        transaction.getStepsList().forEach(this::add);
        return finish();
    }

    private void add(KeyCondition condition) {
        add(condition.getTestCase().getNumber());
        add(condition.getKey());
        switch (condition.getTestCase()) {
            case PRESENT -> add(condition.getPresent() ? 1 : 0);
            case VALUE -> add(condition.getValue());
            case REVISION -> add(condition.getRevision());
            case REVISION_AT_MOST -> add(condition.getRevisionAtMost());
            case REVISION_NOT -> add(condition.getRevisionNot());
            case DEADLINE_MILLIS -> add(condition.getDeadlineMillis());
            case EXPIRES_WITHIN_MILLIS -> add(condition.getExpiresWithinMillis());
            case OUTLASTS_MILLIS -> add(condition.getOutlastsMillis());
            case COMPARISON -> add(condition.getComparison());
            case TEST_NOT_SET -> {}
        }
    }

    private void add(Comparison test) {
        add(test.getFieldValue());
        add(test.getOperatorValue());
        add(test.getNumber());
        add(test.getValue());
        add(test.hasEnd() ? 1 : 0);
        add(test.getEnd());
    }

    /**
     * It leaves out {@code return_previous}, which changes only the response, and {@code keeps}, which changes only how
     * a renewal is stored.
     */
    private void add(KeyStep step) {
        add(step.getKindValue());
        add(step.getKey());
        add(step.getValue());
        boolean isPlainSet = step.getKind() == StepKind.SET
                && step.getConditionsCount() == 0
                && step.getDeadlineCase() == KeyStep.DeadlineCase.DEADLINE_NOT_SET;
        if (!isPlainSet) {
            add(step.getDeadlineCase().getNumber());
            add(step.hasMillisLater() ? step.getMillisLater() : step.getMillisFromNow());
            add(step.getAmount());
            add(step.getSkipIfNoSum() ? 1 : 0);
            add(step.getSource());
            add(step.getConditionsCount());
            step.getConditionsList().forEach(this::add);
            add(step.getThenCount());
            add(step.getElseCount());
            add(step.getLease());
            add((step.getKeepsValue() ? 1 : 0) + (step.getKeepsLease() ? 2 : 0));
            add(step.getEnd());
        }
    }

    private void add(long number) {
        if (fields.remaining() < Long.BYTES) {
            flush();
        }
        fields.putLong(number);
    }

    private void add(ByteString bytes) {
        add(bytes.size());
        if (bytes.size() <= fields.remaining()) {
            bytes.copyTo(fields);
        } else {
            flush();
            ByteStrings view = ByteStrings.in(bytes);
            checksum.update(view.array(), view.offset(), bytes.size());
        }
    }

    private void add(DirectBuffer bytes) {
        add(bytes.capacity());
        int offset = 0;
        while (offset < bytes.capacity()) {
            if (!fields.hasRemaining()) {
                flush();
            }
            int length = Math.min(fields.remaining(), bytes.capacity() - offset);
            bytes.getBytes(offset, fields, length);
            offset += length;
        }
    }

    private void flush() {
        checksum.update(fields.flip());
        fields.clear();
    }

    private int finish() {
        flush();
        int hash = (int) checksum.getValue();
        checksum.reset();
        return hash;
    }
}
