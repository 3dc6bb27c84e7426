package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Decimals;
import io.tenure.storage.entry.KeyValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.OptionalLong;

/** Adds to a numeric value, where null counts as 0. Returns null for a non-number or a sum out of range. */
final class Sums {
    private static final int DECIMAL_PLACES = 17;

    private Sums() {}

    static String whole(ByteString value, long amount) {
        OptionalLong before = value == null
                ? OptionalLong.of(0)
                : KeyValue.number(KeyValue.copyOf(value.toByteArray(), 0, 0, value.size()));
        if (before.isEmpty()) {
            return null;
        }
        long sum = before.getAsLong() + amount;
        boolean overflows = (sum < before.getAsLong()) != (amount < 0);
        return overflows ? null : Long.toString(sum);
    }

    static String decimal(ByteString value, ByteString amount) {
        String before = value == null ? "0" : value.toStringUtf8();
        if (!Decimals.isOne(before)) {
            return null;
        }
        String digits = new BigDecimal(before)
                .add(new BigDecimal(amount.toStringUtf8()))
                .setScale(DECIMAL_PLACES, RoundingMode.HALF_EVEN)
                .toPlainString();
        // Strip zeros from the text: BigDecimal.stripTrailingZeros divides once per zero, and there may be over a
        // hundred.
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        String sum = digits.substring(0, digits.charAt(end - 1) == '.' ? end - 1 : end);
        return Decimals.isOne(sum) ? sum : null;
    }
}
