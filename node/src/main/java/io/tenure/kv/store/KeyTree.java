package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A set of keys in unsigned byte order, as a B+tree of {@link KeyPage}s. Each node counts the keys below it, so
 * counting a range takes two descents. Not thread-safe.
 */
final class KeyTree {
    /** The overhead of a node: its objects, and the reference in its parent. */
    private static final int NODE_BYTES = 72;

    /**
     * A leaf holds keys. An inner node holds separators, each of which is a lower bound for the keys of the child to
     * its right.
     */
    private static final class Node {
        private final KeyPage page = new KeyPage();
        /** The child nodes, or null in a leaf. */
        private final List<Node> children;

        private int size;

        private Node(boolean isLeaf) {
            children = isLeaf ? null : new ArrayList<>();
        }

        private boolean isLeaf() {
            return children == null;
        }

        private Node lastChild() {
            return children.get(children.size() - 1);
        }

        private int childFor(byte[] key, int from, int to) {
            return Math.abs(page.search(key, from, to) + 1);
        }

        private long heldBytes() {
            return (long) NODE_BYTES + page.heldBytes();
        }
    }

    private Node root = new Node(true);
    private long dataBytes;
    private long heldBytes;

    /** Returns the memory that a key adds to {@link #dataBytes}: twice its size, because pages may be half empty. */
    static long dataBytesOf(int keyLength) {
        return 2L * (keyLength + KeyPage.KEY_OVERHEAD_BYTES);
    }

    int size() {
        return root.size;
    }

    /** Returns the accounted memory, which depends only on the keys and not on the shape of the tree. */
    long dataBytes() {
        return dataBytes;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Adds a key that is absent. */
    void add(byte[] key, int from, int to) {
        Node last = lastLeaf();
        if (append(last, key, from, to)) {
            countAppended(1);
            return;
        }
        Node leaf = leafWithRoom(key, from, to);
        insert(leaf, -leaf.page.search(key, from, to) - 1, key, from, to);
    }

    /** Adds the keys of some {@link KeyValue}s, which are absent. If they ascend, they share the descents of a leaf. */
    void addKeysOf(byte[][] keyValues, int count) {
        int from = KeyValue.keyStart();
        int next = 0;
        while (next < count) {
            Node last = lastLeaf();
            int first = next;
            while (next < count && append(last, keyValues[next], from, KeyValue.valueStart(keyValues[next]))) {
                next++;
            }
            countAppended(next - first);
            if (next < count) {
                add(keyValues[next], from, KeyValue.valueStart(keyValues[next]));
                next++;
            }
        }
    }

    private Node lastLeaf() {
        Node last = root;
        while (!last.isLeaf()) {
            last = last.lastChild();
        }
        return last;
    }

    /** The fast path for ascending keys. Adds the key if it fits at the very end, and returns whether it did. */
    private boolean append(Node last, byte[] key, int from, int to) {
        boolean fits = last.page.hasRoom(to - from) && last.page.endsBefore(key, from, to);
        if (fits) {
            insert(last, last.page.count(), key, from, to);
        }
        return fits;
    }

    /** Counts appended keys in the last leaf's ancestors. */
    private void countAppended(int count) {
        for (Node node = root; !node.isLeaf(); node = node.lastChild()) {
            node.size += count;
        }
    }

    private void insert(Node leaf, int position, byte[] key, int from, int to) {
        heldBytes -= leaf.heldBytes();
        leaf.page.insert(position, key, from, to);
        heldBytes += leaf.heldBytes();
        leaf.size++;
        dataBytes += dataBytesOf(to - from);
    }

    /**
     * Returns the key's leaf, and counts the key in its ancestors. Full nodes are split on the way down, so splits
     * never cascade.
     */
    private Node leafWithRoom(byte[] key, int from, int to) {
        if (!root.page.hasRoom(to - from)) {
            Node above = new Node(false);
            above.children.add(root);
            above.size = root.size;
            root = above;
            heldBytes += above.heldBytes();
        }
        Node node = root;
        boolean isAtEnd = true;
        while (!node.isLeaf()) {
            node.size++;
            int position = node.childFor(key, from, to);
            isAtEnd &= position == node.page.count();
            KeyPage page = node.children.get(position).page;
            if (!page.hasRoom(to - from)) {
                // For ascending keys, split at the end so that the left page stays full.
                boolean ascends = isAtEnd && page.endsBefore(key, from, to);
                split(node, position, ascends ? page.count() - 1 : page.count() / 2);
                position = node.childFor(key, from, to);
            }
            node = node.children.get(position);
        }
        return node;
    }

    private void split(Node parent, int position, int kept) {
        Node left = parent.children.get(position);
        Node right = new Node(left.isLeaf());
        heldBytes -= parent.heldBytes() + left.heldBytes();
        byte[] bound = left.page.key(kept);
        int boundLength = bound.length;
        if (left.isLeaf()) {
            boundLength = Arrays.mismatch(left.page.key(kept - 1), bound) + 1;
            right.page.append(left.page, kept, left.page.count());
            right.size = right.page.count();
        } else {
            right.page.append(left.page, kept + 1, left.page.count());
            List<Node> moved = left.children.subList(kept + 1, left.children.size());
            right.children.addAll(moved);
            moved.clear();
            right.children.forEach(child -> right.size += child.size);
        }
        left.page.truncateAt(kept);
        left.size -= right.size;
        parent.page.insert(position, bound, 0, boundLength);
        parent.children.add(position + 1, right);
        heldBytes += parent.heldBytes() + left.heldBytes() + right.heldBytes();
    }

    /** Removes a key, which must be present. */
    void remove(byte[] key) {
        remove(root, key);
        dataBytes -= dataBytesOf(key.length);
        while (!root.isLeaf() && root.children.size() == 1) {
            heldBytes -= root.heldBytes();
            root = root.children.get(0);
        }
    }

    private void remove(Node node, byte[] key) {
        node.size--;
        heldBytes -= node.heldBytes();
        if (node.isLeaf()) {
            node.page.remove(node.page.search(key, 0, key.length));
        } else {
            int position = node.childFor(key, 0, key.length);
            Node child = node.children.get(position);
            remove(child, key);
            if (child.size == 0) {
                drop(node, position);
            } else if (child.page.usedBytes() < KeyPage.BYTES / 2) {
                mergeIfSmall(node, position);
                mergeIfSmall(node, position - 1);
            }
        }
        heldBytes += node.heldBytes();
    }

    private void drop(Node parent, int position) {
        heldBytes -= parent.children.remove(position).heldBytes();
        if (parent.page.count() > 0) {
            parent.page.remove(Math.max(0, position - 1));
        }
    }

    /** Merges the child at that position with the next one, unless the result would soon be split again. */
    private void mergeIfSmall(Node parent, int position) {
        if (position < 0 || position >= parent.page.count()) {
            return;
        }
        Node left = parent.children.get(position);
        Node right = parent.children.get(position + 1);
        if (left.page.usedBytes() + right.page.usedBytes() > KeyPage.BYTES * 3 / 4) {
            return;
        }
        heldBytes -= left.heldBytes();
        if (!left.isLeaf()) {
            left.page.append(parent.page, position, position + 1);
            left.children.addAll(right.children);
        }
        left.page.append(right.page, 0, right.page.count());
        left.size += right.size;
        heldBytes += left.heldBytes();
        drop(parent, position + 1);
    }

    /** Returns how many keys sort before {@code key}, which need not be in the tree. */
    int rank(byte[] key) {
        int rank = 0;
        Node node = root;
        while (!node.isLeaf()) {
            int position = node.childFor(key, 0, key.length);
            for (int i = 0; i < position; i++) {
                rank += node.children.get(i).size;
            }
            node = node.children.get(position);
        }
        int position = node.page.search(key, 0, key.length);
        return rank + (position < 0 ? -position - 1 : position);
    }

    /**
     * Returns copies of the keys from {@code fromRank} (inclusive) to {@code toRank} (exclusive), in a mutable list.
     */
    List<byte[]> keys(int fromRank, int toRank) {
        List<byte[]> keys = new ArrayList<>();
        collect(root, fromRank, toRank, keys);
        return keys;
    }

    private static void collect(Node node, int fromRank, int toRank, List<byte[]> keys) {
        if (node.isLeaf()) {
            for (int position = Math.max(0, fromRank); position < Math.min(toRank, node.size); position++) {
                keys.add(node.page.key(position));
            }
            return;
        }
        int before = 0;
        for (int position = 0; position < node.children.size() && before < toRank; position++) {
            Node child = node.children.get(position);
            if (before + child.size > fromRank) {
                collect(child, fromRank - before, toRank - before, keys);
            }
            before += child.size;
        }
    }
}
