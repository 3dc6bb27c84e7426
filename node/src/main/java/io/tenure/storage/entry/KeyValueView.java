package io.tenure.storage.entry;

/** An unescaped key and value as ranges of another array. It is reused, so that a write allocates nothing. */
public final class KeyValueView {
    public byte[] bytes;
    public int keyStart;
    public int keyEnd;
    public int valueStart;
    public int valueEnd;

    /** Points this view at a {@link KeyValue}. */
    public KeyValueView of(byte[] keyValue) {
        int end = KeyValue.valueStart(keyValue);
        return of(keyValue, KeyValue.keyStart(), end, end, keyValue.length);
    }

    KeyValueView of(byte[] array, int keyFrom, int keyTo, int valueFrom, int valueTo) {
        bytes = array;
        keyStart = keyFrom;
        keyEnd = keyTo;
        valueStart = valueFrom;
        valueEnd = valueTo;
        return this;
    }

    /** Copies the key and the value into a new {@link KeyValue} without numbers. */
    public byte[] copy() {
        byte[] made = KeyValue.allocate(keyEnd - keyStart, valueEnd - valueStart);
        System.arraycopy(bytes, keyStart, made, KeyValue.keyStart(), keyEnd - keyStart);
        System.arraycopy(bytes, valueStart, made, KeyValue.valueStart(made), valueEnd - valueStart);
        return made;
    }
}
