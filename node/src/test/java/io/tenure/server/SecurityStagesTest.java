package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes in different stages of the move to TLS. Both nodes of the cluster are needed for a leader. */
@Timeout(120)
final class SecurityStagesTest {
    @Test
    @Tag("full")
    void adjacentTlsMigrationStagesWorkTogetherAndNothingFallsBackToPlaintext(@TempDir Path folder) throws IOException {
        try (LoggedLines log = new LoggedLines();
                SecuredCluster cluster = new SecuredCluster(folder, 2, "stage: accept", "profile: lan")) {
            try (BlockingLink plaintext = cluster.link(0, Dialer.PLAINTEXT)) {
                assertThat(plaintext
                                .call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                                .getStatus())
                        .extracting(NamedNumbers::of)
                        .satisfies(numbers -> assertThat(numbers)
                                .containsEntry("securityStage", 1L)
                                .containsEntry("plaintextConnections", 1L));
            }
            restart(cluster, 0, "connect");
            cluster.leader();

            restart(cluster, 0, "require");
            log.await("refused by the other side: this peer port accepts only TLS connections");

            restart(cluster, 1, "connect");
            cluster.leader();
            assertThatThrownBy(() -> cluster.link(0, Dialer.PLAINTEXT)).hasMessageContaining("TLS");
        }
    }

    private static void restart(SecuredCluster cluster, int id, String stage) {
        cluster.stop(id);
        cluster.setSecurity("stage: " + stage);
        cluster.start(id);
    }
}
