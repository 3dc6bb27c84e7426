package io.tenure.explore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Stores the step that led to each state. There are tens of millions of states, so each is discarded after its
 * expansion, and can be recomputed along {@link #pathTo}.
 */
final class Steps {
    private static final int FIRST_CAPACITY = 1 << 12;

    private int[][] rows = new int[FIRST_CAPACITY][];
    private int[] hashes = new int[FIRST_CAPACITY];
    private int[] parents = new int[FIRST_CAPACITY];
    private int[] events = new int[FIRST_CAPACITY];
    private byte[] nodes = new byte[FIRST_CAPACITY];
    private short[] depths = new short[FIRST_CAPACITY];
    private int size;
    private int depth;

    /** Adds a state, and returns its ID. */
    int add(int[] row, int parent, int node, int event) {
        if (size == parents.length) {
            grow();
        }
        int here = parent < 0 ? 0 : depths[parent] + 1;
        rows[size] = row;
        hashes[size] = Arrays.hashCode(row);
        parents[size] = parent;
        events[size] = event;
        nodes[size] = (byte) node;
        depths[size] = (short) here;
        depth = Math.max(depth, here);
        return size++;
    }

    private void grow() {
        int capacity = size + (size >> 1);
        rows = Arrays.copyOf(rows, capacity);
        hashes = Arrays.copyOf(hashes, capacity);
        parents = Arrays.copyOf(parents, capacity);
        events = Arrays.copyOf(events, capacity);
        nodes = Arrays.copyOf(nodes, capacity);
        depths = Arrays.copyOf(depths, capacity);
    }

    int size() {
        return size;
    }

    /** Returns the state, or null if it was discarded. Initial states are always kept. */
    int[] row(int id) {
        return rows[id];
    }

    /** Discards a state but keeps the step that led to it. Always returns true. */
    boolean forget(int id) {
        if (parents[id] >= 0) {
            rows[id] = null;
        }
        return true;
    }

    /** Returns the node that took the step, or a negative number for a tick or an initial state. */
    int node(int id) {
        return nodes[id];
    }

    int event(int id) {
        return events[id];
    }

    /** Returns whether the row has the hash of state {@code id}. */
    boolean matches(int id, int[] row) {
        return Arrays.hashCode(row) == hashes[id];
    }

    /** Returns the states from an initial state up to this one. */
    List<Integer> pathTo(int id) {
        Deque<Integer> path = new ArrayDeque<>();
        for (int at = id; at >= 0; at = parents[at]) {
            path.push(at);
        }
        return new ArrayList<>(path);
    }

    /** Returns the length of the longest path found. */
    int depth() {
        return depth;
    }
}
