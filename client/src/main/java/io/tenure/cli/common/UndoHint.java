package io.tenure.cli.common;

import com.google.protobuf.ByteString;
import io.tenure.client.ClientOptions;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteTrace;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Prints the {@code kv revert} that undoes a command of many writes, even if the command is interrupted. */
public final class UndoHint implements AutoCloseable {
    /** What the command writes, which decides the options of the revert. */
    public enum Writes {
        DELETIONS(" --only-deleted"),
        UNRELATED_KEYS(" --per-key"),
        TRANSACTIONS("");

        private final String option;

        Writes(String option) {
            this.option = option;
        }
    }

    /** The timeout for preparing the hint. It is short, so that a failed cluster does not delay a finished command. */
    private static final Duration CHECK_MAX = Duration.ofSeconds(3);

    private final Invocation kv;
    private final TenureClient client;
    private final Writes writes;
    private final WriteTrace trace;

    /** The revision before the first write, or -1 if the writes cannot be undone. */
    private long before = -1;

    /** What all written keys start with; null before the first write. */
    private ByteString prefix;

    /** Starts tracing writes. The printed revert command undoes all that the client writes until {@link #close}. */
    public UndoHint(Invocation kv, TenureClient client, Writes writes) {
        this.kv = kv;
        this.client = client;
        this.writes = writes;
        trace = client.traceWrites();
    }

    /**
     * Must be called before a key is written, with the key or a prefix of it.
     *
     * @throws NotDoneException if the cluster has no leader at the first call
     */
    public void include(ByteString key) {
        long revision = prefix == null ? revisionIfReadable(KeyRange.key(key.toByteArray())) : before;
        synchronized (this) {
            before = revision;
            prefix = prefix == null ? key : commonPrefix(prefix, key);
        }
    }

    /** Returns the common prefix. It does not end inside a UTF-8 character, so that text stays readable. */
    private static ByteString commonPrefix(ByteString known, ByteString key) {
        if (key.startsWith(known)) {
            return known;
        }
        int length = Arrays.mismatch(known.toByteArray(), key.toByteArray());
        while (length > 0 && (known.byteAt(length) & 0xC0) == 0x80) {
            length--;
        }
        return known.substring(0, length);
    }

    private long revisionIfReadable(KeyRange key) {
        try {
            return client.currentRevision(key);
        } catch (InvalidRequestException noRightToRead) {
            return -1;
        }
    }

    /** Prints the undo command, unless the user lacks the rights. It uses parts only if it needs them. */
    public void print(boolean allowsParts) {
        if (!isUndoable()) {
            return;
        }
        OptionalLong until = OptionalLong.empty();
        ClientOptions options = client.options()
                .withTimeout(Collections.min(List.of(client.options().timeout(), CHECK_MAX)));
        try (TenureClient impatient = client.connectAnother(
                client.clusterId().map(options::withClusterId).orElse(options))) {
            until = OptionalLong.of(impatient.currentRevision(KeyRange.prefix(prefix.toByteArray())));
            impatient.at(before).checkReadable(prefix.toByteArray());
            kv.err().println(text(until, allowsParts));
        } catch (InvalidRequestException e) {
            kv.err().println("kv: one 'kv revert' cannot undo this: " + e.getMessage());
        } catch (NotDoneException clusterIsDownOrBusy) {
            kv.err().println(text(until, allowsParts));
        }
    }

    /** Returns what to append to the notice of an interrupt. Any thread may call it. */
    public synchronized String afterInterrupt() {
        return !isUndoable() ? "" : System.lineSeparator() + text(OptionalLong.empty(), false);
    }

    /**
     * Returns whether there are writes to undo. A client without a session wrote nothing, and a revert without a
     * session filter would undo all clients' writes.
     */
    private boolean isUndoable() {
        return before >= 0 && !trace.sessions().isEmpty();
    }

    @Override
    public void close() {
        trace.close();
    }

    /** Formats the hint. Without {@code until}, it is unknown what was written, so the printed revert only previews. */
    private String text(OptionalLong until, boolean allowsParts) {
        String options = "--to " + before + (until.isPresent() ? " --until " + until.getAsLong() : "")
                + PrintedCommand.sessions(trace.sessions()) + writes.option
                + " --with-ttl" + (allowsParts ? " " + PrintedCommand.IN_PARTS : "")
                + (until.isPresent() ? " --yes" : "");
        return (until.isPresent()
                        ? "kv: to undo the changes of this command (omit --yes for a preview):"
                        : "kv: to preview undoing the changes of this command:")
                + System.lineSeparator() + "  "
                + PrintedCommand.revert(kv, PrintedCommand.selection(Map.of("", prefix.toByteArray())), options);
    }
}
