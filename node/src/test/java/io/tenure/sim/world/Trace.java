package io.tenure.sim.world;

import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The event log of a run: its last lines, and a fingerprint for comparing runs. The fingerprint includes the text
 * passed to {@link #add}, so rewording an event changes it.
 */
public final class Trace {
    private static final int LINE_CHARS_MAX = 300;

    private final int linesMax;
    private final boolean messagesToo;
    private final Deque<String> lines = new ArrayDeque<>();
    private long digest = 17;

    /**
     * Creates an empty trace.
     *
     * @param linesMax how many lines to keep; 0 is fastest
     * @param messagesToo whether to include the messages between nodes
     */
    public Trace(int linesMax, boolean messagesToo) {
        this.linesMax = linesMax;
        this.messagesToo = messagesToo;
    }

    /** Adds a line. */
    void add(long now, String line) {
        mix(now, line.hashCode(), 0);
        keep(now, line);
    }

    /** Adds a line that is formatted only if lines are kept, and is not part of the fingerprint. */
    void addIfKept(long now, Supplier<String> line) {
        if (linesMax > 0) {
            keep(now, line.get());
        }
    }

    /** Adds a message between nodes. */
    void addMessage(long now, int from, int to, PeerMessage message) {
        if (messagesToo && linesMax > 0) {
            String text = message.toString();
            if (message instanceof Message.AppendEntry append) {
                text = "AppendEntry[term=" + append.term() + ", prev=" + append.prev() + ", "
                        + append.entries().size() + " entries, leaderCommit=" + append.leaderCommit()
                        + ", leaseMillis=" + append.leaseMillis() + ", seq=" + append.seq() + "]";
            }
            keep(now, from + " -> " + to + " " + text);
        }
    }

    /** Adds an event to the fingerprint only. */
    void mix(long a, long b, long c) {
        digest = (digest * 31 + a) * 31 + b;
        digest = Long.rotateLeft(digest * 0x9E3779B97F4A7C15L, 29) + c;
    }

    /** Returns the fingerprint of the run so far. */
    long digest() {
        return digest;
    }

    /** The last lines. */
    public String text() {
        return String.join("\n", lines);
    }

    private void keep(long now, String line) {
        if (linesMax > 0) {
            if (lines.size() == linesMax) {
                lines.poll();
            }
            lines.add(String.format(Locale.ROOT, "%12.3f ms  %s", now / 1e6, shortened(line)));
        }
    }

    private static String shortened(String line) {
        return line.length() <= LINE_CHARS_MAX ? line : line.substring(0, LINE_CHARS_MAX) + "...";
    }
}
