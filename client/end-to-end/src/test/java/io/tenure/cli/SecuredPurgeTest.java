package io.tenure.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.SecuredPorts;
import io.tenure.api.SecuredPorts.Visitor;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Finds who has stored a secret and purges it, with {@code kv} and HTTP on whole nodes with real files. */
@Tag("full")
@Timeout(300)
final class SecuredPurgeTest {
    @TempDir
    Path directory;

    private SecuredPorts secured;

    @BeforeEach
    void start() throws IOException {
        secured = new SecuredPorts(directory, 3, "");
        secured.addVisitors();
    }

    @AfterEach
    void stop() {
        secured.close();
    }

    @Test
    void anAdminSeesWhoWroteAKeyAndPurgesTheHistoryOfAllMembersOnceTheyAreUp() throws Exception {
        kv(Visitor.WRITER, 0, "set app/k hunter2again");
        assertThat(http(Visitor.WRITER, "DELETE /keys/app/k")).startsWith("HTTP/1.1 20");
        assertThat(kv(Visitor.ADMIN, 0, "history app/")).containsSubsequence("USER", "(unknown)", "writer");
        assertThat(kv(Visitor.ADMIN, 0, "history app/ -o json")).contains("\"user\":null", "\"user\":\"writer\"");
        assertThat(kv(Visitor.READER, 0, "history app/"))
                .contains("hunter2again")
                .doesNotContain("USER", "writer");
        assertThat(http(Visitor.ADMIN, "GET /history?key=app/k"))
                .contains("\"userUnknown\":true", "\"user\":\"writer\"");
        assertThat(http(Visitor.READER, "GET /history?key=app/k"))
                .contains("hunter2again")
                .doesNotContain("\"user");
        kv(Visitor.READER_OF_ALL, 5, "purge-history --yes");

        // The check for lost history has its own client, which would be denied without the flags.
        kv(Visitor.ADMIN, 1, "members remove " + secured.cluster().follower());

        int down = secured.cluster().follower();
        Await.until(
                "the follower has the secret",
                () -> hasSecret(secured.cluster().directory(down).resolve("logs.txt")));
        secured.cluster().stop(down);
        assertThat(kv(Visitor.ADMIN, 3, "purge-history --yes"))
                .containsOnlyOnce("NOT")
                .contains("node " + down + ": NOT");
        secured.cluster().start(down);
        assertThat(kv(Visitor.ADMIN, 0, "purge-history --yes")).hasLineCount(3);

        assertThat(kv(Visitor.ADMIN, 0, "history app/")).isEmpty();
        assertThat(secured.awaitAudit(down, "PURGE-HISTORY"))
                .containsOnlyOnce("PURGE-HISTORY")
                .contains("user:admin");
        secured.cluster().stopAll();
        assertThat(hasSecret(directory)).isFalse();
    }

    private static boolean hasSecret(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains("hunter2again")) {
                    return true;
                }
            }
        }
        return false;
    }

    private String kv(Visitor visitor, int exitCode, String command) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), secured.token(visitor));
        List<String> words = new ArrayList<>(
                List.of("--ca", secured.cluster().root().ca().toString(), "--token-file", token.toString()));
        words.addAll(List.of(command.split(" ")));
        KvRun run = KvRun.of(secured.cluster().addresses(), "", () -> {}, words);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        return run.out();
    }

    private String http(Visitor visitor, String line) throws IOException {
        try (Socket socket = secured.connect(
                visitor, secured.cluster().httpPort(secured.cluster().follower()))) {
            String request = line + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
                    + secured.token(visitor) + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
