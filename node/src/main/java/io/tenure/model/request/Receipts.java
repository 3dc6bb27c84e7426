package io.tenure.model.request;

import java.util.Arrays;

/** A compact array of {@link Receipt}s, all {@link Receipt#CHANGED} at first. Not thread-safe. */
public final class Receipts {
    private final Receipt.Kind[] kinds;
    private final long[] amounts;

    public Receipts(int count) {
        this(new Receipt.Kind[count], new long[count]);
        Arrays.fill(kinds, Receipt.Kind.CHANGED);
    }

    private Receipts(Receipt.Kind[] kinds, long[] amounts) {
        this.kinds = kinds;
        this.amounts = amounts;
    }

    public Receipt get(int place) {
        return new Receipt(kinds[place], amounts[place]);
    }

    public void set(int place, Receipt receipt) {
        kinds[place] = receipt.kind();
        amounts[place] = receipt.amount();
    }

    public Receipts copy() {
        return new Receipts(kinds.clone(), amounts.clone());
    }
}
