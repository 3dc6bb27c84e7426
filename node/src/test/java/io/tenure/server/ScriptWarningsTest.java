package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScriptWarningsTest {
    private static final String LOCAL = "redis: {port: 7260}\n";
    private static final String EXPOSED = "redis: {port: 7260, bindAddress: 0.0.0.0}\n";

    @TempDir
    Path directory;

    @Test
    void warnsIfUnauthenticatedRemoteClientsCanRunScripts() throws IOException {
        for (String open : List.of(
                EXPOSED,
                EXPOSED.replace("port", "clusterPort"),
                EXPOSED + "security: none",
                EXPOSED + "security: {ca: a, certificate: b, key: c, stage: connect}",
                LOCAL + "bindAddress: 0.0.0.0")) {
            assertThat(warnings(open, 1_000))
                    .as(open)
                    .singleElement()
                    .asString()
                    .contains("can run Lua scripts");
        }
        for (String closed : List.of(
                LOCAL,
                "bindAddress: 0.0.0.0",
                EXPOSED.replace("}", ", scripts: false}"),
                EXPOSED + "security: {ca: a, certificate: b, key: c}")) {
            assertThat(warnings(closed, 1_000)).as(closed).isEmpty();
        }
    }

    @Test
    void theDocumentedMinimumMemoryHasRoomForOneLuaWorker() throws IOException {
        assertThat(warnings(LOCAL, 768 * 6 / 10)).isEmpty();
        assertThat(warnings(LOCAL, 512 * 6 / 10)).singleElement().asString().contains("404 MiB", "has 307 MiB");
    }

    @Test
    void theMemoryThatTheManualNamesHasRoomForTwoLuaWorkers() throws IOException {
        Settings settings = settings(LOCAL);
        assertThat(ScriptWarnings.ofSecondWorker(settings, () -> (1152L << 20) * 6 / 10))
                .isEmpty();
        assertThat(ScriptWarnings.ofSecondWorker(settings, () -> (1024L << 20) * 6 / 10)
                        .orElseThrow())
                .contains("read-only users", "668 MiB", "has 614 MiB");
    }

    private List<String> warnings(String more, long outsideHeapMib) throws IOException {
        return ScriptWarnings.of(settings(more), () -> outsideHeapMib << 20);
    }

    private Settings settings(String more) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                nodeId: 0
                clusterId: test
                dataDir: data
                members: [{id: 0, peer: '127.0.0.1:7100', client: '127.0.0.1:7200'}]
                """ + more);
        return Settings.load(file.toString());
    }
}
