package io.tenure.api.etcd.json;

import java.util.ArrayList;
import java.util.List;

/**
 * A text that grows in blocks. One array for a large value would need several adjacent regions of the heap, which may
 * be lacking long before the heap is full.
 */
final class LongText implements CharSequence {
    private static final int BLOCK_CHARS = 64 << 10;

    private final List<StringBuilder> blocks = new ArrayList<>(1);
    private int length;

    LongText append(String more) {
        for (int from = 0; from < more.length(); ) {
            if (length % BLOCK_CHARS == 0) {
                blocks.add(new StringBuilder());
            }
            int count = Math.min(more.length() - from, BLOCK_CHARS - length % BLOCK_CHARS);
            blocks.get(blocks.size() - 1).append(more.substring(from, from + count));
            from += count;
            length += count;
        }
        return this;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public char charAt(int index) {
        return blocks.get(index / BLOCK_CHARS).charAt(index % BLOCK_CHARS);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return toString().substring(start, end);
    }

    @Override
    public String toString() {
        return String.join("", blocks);
    }
}
