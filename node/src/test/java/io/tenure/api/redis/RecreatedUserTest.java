package io.tenure.api.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.SecuredPorts;
import io.tenure.cli.KvRun;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new user must inherit nothing from a removed user of the same name. */
@Tag("full")
@Timeout(120)
final class RecreatedUserTest {
    @Test
    void aRecreatedUserInheritsNoScriptsOrScanCursors(@TempDir Path directory) throws IOException {
        try (SecuredPorts secured = new SecuredPorts(directory, 1, "")) {
            secured.storeSecrets();
            String digest;
            String cursor;
            try (RespClient first = addAlice(secured)) {
                digest = first.call("script", "load", "return 'secret'").split("\"", -1)[1];
                cursor = first.call("scan", "0", "count", "1").split("\"", -1)[1];
                secured.root().users().addToken("alice", Token.generate());
                assertThat(first.call("evalsha", digest, "0")).contains("secret");
            }
            TlsFiles root = secured.cluster().root();
            KvRun removal = KvRun.of(
                    secured.root(),
                    "user",
                    "remove",
                    "alice",
                    "--ca=" + root.ca(),
                    "--cert=" + root.certificate(),
                    "--key=" + root.key());
            try (RespClient second = addAlice(secured)) {
                assertThat(second.call("evalsha", digest, "0")).startsWith("-NOSCRIPT");
                assertThat(second.call("scan", cursor)).startsWith("-ERR invalid cursor");
            }
            assertThat(removal.err()).contains("any certificate of alice");
        }
    }

    private static RespClient addAlice(SecuredPorts secured) throws IOException {
        Token token = Token.generate();
        secured.root().users().add("alice", Rights.NONE.withRead("").withScripts(), token);
        RespClient client = new RespClient(
                secured.connect(SecuredPorts.Visitor.NOBODY, secured.cluster().redisPort(0)));
        assertThat(client.call("auth", "alice", token.secret())).isEqualTo("+OK");
        return client;
    }
}
