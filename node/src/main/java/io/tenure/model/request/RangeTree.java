package io.tenure.model.request;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Finds the watched ranges that contain some of a set of keys. It is an AVL tree of the distinct ranges, in which each
 * node knows the largest end of its subtree. A search costs a logarithm of the ranges for each key, and nothing for a
 * range without such a key. Confined to one thread.
 *
 * @param <T> a watcher
 */
public final class RangeTree<T> {
    /** Keys in ascending order, with repetitions. */
    public interface Keys {
        int size();

        /** Compares the key at a position with a bound, by their unsigned bytes. */
        int compare(int at, byte[] bound);

        /** Returns the first position from {@code from} on whose key is not below the bound. Null is above all keys. */
        default int firstAtOrAbove(byte[] bound, int from) {
            int low = bound == null ? size() : from;
            int high = size();
            // Most searches for the end of a range stop at once, because the range has none of the keys.
            for (int middle = low; low < high; middle = (low + high) >>> 1) {
                if (compare(middle, bound) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        /** Returns one key, which lies between two offsets of an array. */
        static Keys of(byte[] bytes, int from, int to) {
            return new Keys() {
                @Override
                public int size() {
                    return 1;
                }

                @Override
                public int compare(int at, byte[] bound) {
                    return Arrays.compareUnsigned(bytes, from, to, bound, 0, bound.length);
                }
            };
        }
    }

    /** One range and its watchers. */
    public static final class Node<T> {
        private final KeyInterval range;
        private final Set<T> watchers = new LinkedHashSet<>(2);
        private Node<T> left;
        private Node<T> right;
        private int height = 1;
        private byte[] largestEnd;

        private Node(KeyInterval range) {
            this.range = range;
            largestEnd = range.end();
        }

        public KeyInterval range() {
            return range;
        }

        /** Returns a view, in the order in which the watchers were added. */
        public Set<T> watchers() {
            return Collections.unmodifiableSet(watchers);
        }
    }

    private Node<T> root;

    public boolean isEmpty() {
        return root == null;
    }

    public void add(KeyInterval range, T watcher) {
        root = add(root, range, watcher);
    }

    /** Returns whether the range had this watcher. */
    public boolean remove(KeyInterval range, T watcher) {
        Node<T> node = root;
        for (int order; node != null && (order = range.compareTo(node.range)) != 0; ) {
            node = order < 0 ? node.left : node.right;
        }
        boolean wasPresent = node != null && node.watchers.remove(watcher);
        if (wasPresent && node.watchers.isEmpty()) {
            root = without(root, range);
        }
        return wasPresent;
    }

    /**
     * Returns the first range above {@code after} that contains one of the keys, or null. With null, it begins at the
     * first range. So a caller can pause between two results, and change the tree meanwhile.
     */
    public Node<T> nextWithAny(Keys keys, KeyInterval after) {
        return nextWithAny(root, keys, 0, after);
    }

    /** The keys before {@code from} are below all ranges of this subtree. */
    private static <T> Node<T> nextWithAny(Node<T> node, Keys keys, int from, KeyInterval after) {
        if (node == null || !hasKeyBelow(keys, from, node.largestEnd)) {
            return null;
        }
        boolean isAhead = after == null || node.range.compareTo(after) > 0;
        Node<T> earlier = isAhead ? nextWithAny(node.left, keys, from, after) : null;
        if (earlier != null) {
            return earlier;
        }
        int first = keys.firstAtOrAbove(node.range.start(), from);
        return isAhead && hasKeyBelow(keys, first, node.range.end())
                ? node
                : nextWithAny(node.right, keys, first, after);
    }

    private static boolean hasKeyBelow(Keys keys, int at, byte[] end) {
        return at < keys.size() && (end == null || keys.compare(at, end) < 0);
    }

    private static <T> Node<T> add(Node<T> subtree, KeyInterval range, T watcher) {
        Node<T> node = subtree == null ? new Node<>(range) : subtree;
        int order = range.compareTo(node.range);
        if (order < 0) {
            node.left = add(node.left, range, watcher);
        } else if (order > 0) {
            node.right = add(node.right, range, watcher);
        } else {
            node.watchers.add(watcher);
        }
        return balanced(node);
    }

    private static <T> Node<T> without(Node<T> node, KeyInterval range) {
        int order = range.compareTo(node.range);
        if (order < 0) {
            node.left = without(node.left, range);
        } else if (order > 0) {
            node.right = without(node.right, range);
        } else if (node.right == null) {
            return node.left;
        } else {
            Node<T> successor = node.right;
            while (successor.left != null) {
                successor = successor.left;
            }
            successor.right = without(node.right, successor.range);
            successor.left = node.left;
            return balanced(successor);
        }
        return balanced(node);
    }

    private static <T> Node<T> balanced(Node<T> node) {
        int tilt = heightOf(node.left) - heightOf(node.right);
        if (tilt > 1) {
            node.left = heightOf(node.left.left) < heightOf(node.left.right) ? rotatedLeft(node.left) : node.left;
            return rotatedRight(node);
        } else if (tilt < -1) {
            node.right = heightOf(node.right.right) < heightOf(node.right.left) ? rotatedRight(node.right) : node.right;
            return rotatedLeft(node);
        }
        return updated(node);
    }

    private static <T> Node<T> rotatedLeft(Node<T> node) {
        Node<T> top = node.right;
        node.right = top.left;
        top.left = updated(node);
        return updated(top);
    }

    private static <T> Node<T> rotatedRight(Node<T> node) {
        Node<T> top = node.left;
        node.left = top.right;
        top.right = updated(node);
        return updated(top);
    }

    private static <T> Node<T> updated(Node<T> node) {
        node.height = 1 + Math.max(heightOf(node.left), heightOf(node.right));
        node.largestEnd = largestEnd(largestEnd(node.range.end(), node.left), node.right);
        return node;
    }

    private static byte[] largestEnd(byte[] end, Node<?> subtree) {
        return subtree != null && KeyInterval.compareEnds(subtree.largestEnd, end) > 0 ? subtree.largestEnd : end;
    }

    private static int heightOf(Node<?> node) {
        return node == null ? 0 : node.height;
    }
}
