package io.tenure.storage.entry;

/**
 * One key or value in the form that it has in a line, in a buffer that is reused for the next one. Confined to one
 * thread.
 */
public final class EncodedField {
    private static final int BYTES_INITIAL = 1 << 10;

    private final GrowingBytes text = new GrowingBytes(BYTES_INITIAL);
    private final FieldEncoder fields = new FieldEncoder(text);
    private final ValueEncoder values = new ValueEncoder(text, fields);

    /** Encodes a key or other text with escapes, and returns the length of the field in bytes. */
    public int escape(byte[] bytes, int from, int to) {
        text.resize(0);
        fields.append(bytes, from, to);
        return text.size();
    }

    /** Encodes a value, in Base64 if that suits it, and returns the length of the field in bytes. */
    public int encodeValue(byte[] bytes, int from, int to) {
        text.resize(0);
        values.begin(bytes, from, to);
        values.appendSome(bytes, Integer.MAX_VALUE);
        return text.size();
    }

    /** Copies the field that was encoded last. */
    public void copyTo(byte[] target, int start) {
        text.copyTo(target, start);
    }
}
