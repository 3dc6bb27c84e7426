package io.tenure.bench.fault.clients;

import io.tenure.client.ClientInternals;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.RequestId;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteTrace;
import io.tenure.protocol.Limits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Fills the nodes' session tables, and checks that the retry of an idle client still resolves. */
final class Retries {
    private static final Transaction ADDITION = Transaction.of(Step.add(Fleet.DATA_PREFIX + "additions", 1));

    private Retries() {}

    /**
     * Gives a client a session that is as large on the nodes as after thousands of writes. That size depends only on
     * the span of the request numbers. An undo starts at a high number, so a few writes below it are enough.
     */
    static void age(TenureClient client) {
        // The trace stays open, so that the client keeps this session.
        WriteTrace trace = ClientInternals.traceUndo(client);
        long birthIndex = client.execute(ADDITION).revision();
        LongStream.of(4_000, 2_000, 1_000)
                .mapToObj(below -> client.askAsync(
                        new RequestId(lastSession(trace), birthIndex, Limits.UNDO_NUMBER_MIN - below, ADDITION)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Writes in a session that then stays idle. The client must have no write in progress. */
    static IdleWrite write(TenureClient client) {
        try (WriteTrace trace = client.traceWrites()) {
            long revision = client.execute(ADDITION).revision();
            return new IdleWrite(new RequestId(lastSession(trace), revision - 1, 1, ADDITION), revision);
        }
    }

    private static long lastSession(WriteTrace trace) {
        List<Long> sessions = trace.sessions();
        return sessions.get(sessions.size() - 1);
    }

    record IdleWrite(RequestId id, long revision) {
        /** Retries the write, and returns the problem unless it gets the first result. */
        Optional<String> retry(TenureClient client) {
            try {
                return client.ask(id).revision() == revision
                        ? Optional.empty()
                        : Optional.of("a retried write was applied twice");
            } catch (OutcomeUnknownException e) {
                return Optional.of("the retry of an idle client was not resolved: " + e.getMessage());
            }
        }
    }
}
