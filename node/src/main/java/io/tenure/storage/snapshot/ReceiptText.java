package io.tenure.storage.snapshot;

import io.tenure.model.request.Receipt;

/**
 * Formats and parses receipts, the results that a snapshot keeps for retried writes: {@code 17:n5}, {@code 18:l120},
 * {@code 19:u}, {@code 20:f}.
 */
final class ReceiptText {
    static final char START = ':';

    private ReceiptText() {}

    static String of(Receipt receipt) {
        return switch (receipt.kind()) {
            case CHANGED -> "";
            case NUMBER -> ":n" + receipt.amount();
            case LENGTH -> ":l" + receipt.amount();
            case UNCHANGED -> ":u";
            case FAILED -> ":f";
        };
    }

    /** Parses a receipt (the saved result of a write), or returns null if the text is invalid. */
    static Receipt parse(String text) {
        long amount;
        try {
            amount = text.length() > 2 ? Long.parseLong(text.substring(2)) : 0;
        } catch (NumberFormatException e) {
            return null;
        }
        for (Receipt.Kind kind : Receipt.Kind.values()) {
            Receipt receipt = new Receipt(kind, amount);
            if (of(receipt).equals(text)) {
                return receipt;
            }
        }
        return null;
    }
}
