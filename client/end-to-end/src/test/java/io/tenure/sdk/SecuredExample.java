package io.tenure.sdk;

import io.tenure.client.ClientOptions;
import io.tenure.client.DeniedException;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The examples of a secured cluster in docs/java-sdk.md. */
final class SecuredExample {
    private SecuredExample() {}

    static void connect(String addresses, Path certs, Path tokenFile, PrintStream out) {
        Credentials alice = Credentials.trusting(certs.resolve("ca.pem")).withTokenFile(tokenFile);
        try (TenureClient client = TenureClient.connect(ClientOptions.of(addresses), alice)) {
            client.set("app/greeting", "hello");
            client.set("billing/total", "0");
        } catch (DeniedException e) {
            out.println(e.getMessage()); // denied: user alice may not write the key "billing/total"
        }
    }

    static void addUser(String addresses, Path certs, Path tokenFile) throws IOException {
        Credentials root = Credentials.trusting(certs.resolve("ca.pem"))
                .withCertificate(certs.resolve("root.pem"), certs.resolve("root.key"));
        try (TenureClient admin = TenureClient.connect(addresses, root)) {
            Token token = Token.generate();
            Files.writeString(tokenFile, token.secret()); // First, so that an unknown outcome cannot lose it.
            admin.users().add("alice", Rights.NONE.withWrite("app/"), token);
        }
    }
}
