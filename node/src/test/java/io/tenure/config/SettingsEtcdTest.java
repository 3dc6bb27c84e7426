package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsEtcdTest {
    private static Settings settings(String more) {
        return Settings.parse(
                "node.yaml",
                more.replace(";", "\n")
                        + "\nnodeId: 0\nclusterId: test\nmembers: [{id: 0, peer: 'n:1', client: 'n:2'}]");
    }

    @Test
    void thePortIsOffByDefaultAndBindsToLoopback() {
        assertThat(settings("").etcd().bind()).isEmpty();
        Settings named = settings("bindAddress: 0.0.0.0;etcd: {port: 2379, advertiseAddress: 'db:12379'}");
        assertThat(named.summary()).contains("etcd on 127.0.0.1:2379 as db:12379");
        assertThat(named.listeners()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd: {optional: true}                               | 1536
            etcd: {port: 2379}                                   | 1536
            etcd: {port: 2379};limits: {valueBytesMax: 64 KiB}   | 64
            """)
    void valuesMayBeAsLargeAsInEtcdWithOrWithoutThePort(String text, int valueKibMax) {
        assertThat(settings(text).limits().valueBytesMax()).isEqualTo(valueKibMax << 10);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd: {port: 2}                                      | etcd.port: 2 is not allowed: the same as this node's port for clients
            etcd: {port: 3, advertiseAddress: db}                | etcd.advertiseAddress: db is not allowed: not an address
            """)
    void contradictionsAreRefused(String text, String message) {
        assertThatThrownBy(() -> settings(text)).hasMessageStartingWith("node.yaml:1: " + message);
    }
}
