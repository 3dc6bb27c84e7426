package io.tenure.client;

import java.util.Optional;

/** The first example of docs/java-sdk.md. */
public final class SdkExample {
    private SdkExample() {}

    /** Writes a name and reads it back. */
    public static Optional<String> run(String addresses) {
        try (TenureClient client = TenureClient.connect(addresses)) { // "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202"
            try {
                client.set("name1", "Sam");
            } catch (OutcomeUnknownException e) { // The write may have been applied.
                client.ask(e.requestId().orElseThrow()); // Retries it; it is applied at most once.
            } catch (NotDoneException e) { // The write was not applied.
                System.err.println(e.getMessage());
            }
            return client.setAsync("name2", "Drake") // Asynchronous calls are pipelined.
                    .thenCompose(done -> client.getAsync("name1"))
                    .join();
        }
    }
}
