package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.transport.LoggedLines;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the warning about ports without authentication. No port is really opened. */
final class UnprotectedPortsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | ''                                                          |
            0.0.0.0   | security: none                                              |
            0.0.0.0   | security: {ca: a, certificate: b, key: c, stage: connect}   | This ends with security.stage: require
            0.0.0.0   | security: {ca: a, certificate: b, key: c}                   |
            """)
    void warnsOfEachPortBeyondLoopbackWhileTheClusterMovesToTls(String host, String security, String advice) {
        Settings settings = Settings.parse(
                "node0.yaml",
                "nodeId: 0\nclusterId: test\nmembers: [{id: 0, peer: 'a:1', client: 'a:2'}]\n" + security);

        try (LoggedLines log = new LoggedLines()) {
            Listeners.openRequired(settings, new HostPort(host, 1), "peer port", address -> {});
            Listeners.openOptional(settings, "http.port", new HostPort(host, 3), false, address -> {});

            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("WARN"))
                    .hasSize(advice == null ? 0 : 2)
                    .allSatisfy(line -> assertThat(line)
                            .contains("without passwords or TLS")
                            .endsWith(advice));
        }
    }
}
