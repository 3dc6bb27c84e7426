package io.tenure.transaction;

import com.google.protobuf.ByteString;
import io.tenure.entry.KeyValue;
import io.tenure.protocol.Decimals;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.OptionalLong;

/** Additions to a {@link KeyValue}, of which null counts as 0. A sum is null if the value is no number, or the sum is out of range. */
final class Sums {
    private static final int DECIMAL_PLACES = 17;

    private Sums() {}

    static String whole(byte[] keyValue, long amount) {
        OptionalLong before = keyValue == null ? OptionalLong.of(0) : KeyValue.number(keyValue);
        if (before.isEmpty()) {
            return null;
        }
        long sum = before.getAsLong() + amount;
        boolean overflows = (sum < before.getAsLong()) != (amount < 0);
        return overflows ? null : Long.toString(sum);
    }

    static String decimal(byte[] keyValue, ByteString amount) {
        String before = keyValue == null ? "0" : KeyValue.value(keyValue);
        if (!Decimals.isOne(before)) {
            return null;
        }
        String sum = new BigDecimal(before)
                .add(new BigDecimal(amount.toStringUtf8()))
                .setScale(DECIMAL_PLACES, RoundingMode.HALF_EVEN)
                .stripTrailingZeros()
                .toPlainString();
        return Decimals.isOne(sum) ? sum : null;
    }
}
