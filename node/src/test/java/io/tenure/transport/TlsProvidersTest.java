package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.util.ReferenceCounted;
import io.tenure.protocol.tls.CommonKeys;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.tls.TlsProvider;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which library serves which keys, and that native memory is freed. */
@Timeout(120)
@Tag("full")
final class TlsProvidersTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "EC, 256, true",
        "EC, 384, true",
        "RSA, 2048, true",
        "EC, 521, false",
        "RSASSA-PSS, 2048, false",
        "Ed25519, 255, false"
    })
    void everyKeyTypeWorksWithoutASetting(String type, int bits, boolean suitsBoringSsl) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();

        try (EchoPort port = EchoPort.start(folder.resolve("client"), TlsProvider.AUTO)) {
            TlsFiles client = port.certificates.issue("a", "urn:tenure:test:root", each -> each.keyPair(pair));
            assertServed(port, SecuredCluster.dialer(client, ""), "root", suitsBoringSsl);
            assertThat(EchoPort.greet(port.connectUnannounced(SecuredCluster.sslContext(client))))
                    .as("a client that is not the SDK")
                    .isEqualTo("root");
        }
        try (EchoPort port = start(
                new TestCertificates(folder.resolve("node"), EchoPort.REALM),
                ca -> ca.issue(
                        "a",
                        "urn:tenure:test:node",
                        each -> TestCertificates.forLoopback(each).keyPair(pair)))) {
            assertServed(port, SecuredCluster.dialer(port.certificates.root(), ""), "root", suitsBoringSsl);
            assertServed(port, port.tls.dialer(), "node", false);
        }
    }

    @ParameterizedTest
    @CsvSource({"ecp384, true", "rsa2048, true", "ed25519, false"})
    void otherTypesOfCaWorkWithoutASetting(CertificateBuilder.Algorithm type, boolean suitsBoringSsl) throws Exception {
        try (EchoPort port = start(
                new TestCertificates(folder.resolve("ca"), EchoPort.REALM, each -> each.algorithm(type)),
                TestCertificates::node)) {
            assertServed(port, SecuredCluster.dialer(port.certificates.root(), ""), "root", suitsBoringSsl);
            assertServed(port, port.tls.dialer(), "node", false);
        }
    }

    @ParameterizedTest
    @CsvSource({"AUTO, true", "JDK, false"})
    void theJdkCanBeForced(TlsProvider provider, boolean isNativeForSdk) throws Exception {
        try (EchoPort port = EchoPort.start(folder, provider)) {
            assertServed(port, SecuredCluster.dialer(port.certificates.anonymous(), ""), "nobody", isNativeForSdk);
            assertServed(port, port.tls.dialer(), "node", false);
            assertThat(port.tls.handshakes()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PEERS", "REDIS", "HTTP"})
    void otherPortsIgnoreTheAnnouncement(PortRules.Kind kind) throws Exception {
        try (EchoPort port = new EchoPort(folder, TlsProvider.AUTO, false, kind, 100, Long.MAX_VALUE)) {
            assertServed(port.runHandshakes(), SecuredCluster.dialer(port.files, ""), "node", false);
        }
    }

    @Test
    void aClientCanTurnOffItsAnnouncement() throws Exception {
        System.setProperty(CommonKeys.PROVIDER_PROPERTY, "jdk");
        try (EchoPort port = EchoPort.start(folder, TlsProvider.AUTO)) {
            assertServed(port, SecuredCluster.dialer(port.certificates.root(), ""), "root", false);
        } finally {
            System.clearProperty(CommonKeys.PROVIDER_PROPERTY);
        }
    }

    @Test
    void certificatesMayBeLargerThanTheBuffersOfBoringSsl() throws Exception {
        UnaryOperator<CertificateBuilder> large =
                each -> TestCertificates.forLoopback(each).addExtensionUtf8String("1.2.3.4", false, "x".repeat(6_000));
        try (EchoPort port = start(
                new TestCertificates(folder, EchoPort.REALM), ca -> ca.issue("a", "urn:tenure:test:node", large))) {
            Dialer client = SecuredCluster.dialer(port.certificates.issue("b", "urn:tenure:test:root", large), "");
            assertServed(port, client, "root", true);
            assertServed(port, client, "root", true); // This one can resume the session.
        }
    }

    @Test
    void aReloadMayChangeTheProviderAndFreesTheOldOneWithItsLastConnection() throws Exception {
        try (EchoPort port = EchoPort.start(folder, TlsProvider.AUTO)) {
            SSLSocket kept = port.connect(port.certificates.root());
            EchoPort.greet(kept);
            // Each engine holds a reference to its context, so the context shows a leak of either.
            Field parent = ReferenceCountedOpenSslEngine.class.getDeclaredField("parentContext");
            parent.setAccessible(true);
            ReferenceCounted context = (ReferenceCounted) parent.get(nextEngine(port));
            SSLSocket refused =
                    port.connect(port.certificates.issue("a", "urn:tenure:other:root", UnaryOperator.identity()));
            assertThatThrownBy(() -> EchoPort.greet(refused)).isInstanceOf(IOException.class);
            try (Socket abandoned = port.plaintext()) {
                // This record has only the start of a ClientHello.
                byte[] name = CommonKeys.ANNOUNCEMENT.getBytes(StandardCharsets.US_ASCII);
                abandoned.getOutputStream().write(new byte[] {0x16, 3, 3, 0, (byte) (4 + name.length), 1, 0, 1, 0});
                abandoned.getOutputStream().write(name);
                Await.until("its handshake has begun", () -> port.tls.handshakes() == 3);
            }

            port.certificates.issue(
                    "node",
                    "urn:tenure:test:node",
                    each -> TestCertificates.forLoopback(each).algorithm(CertificateBuilder.Algorithm.ed25519));
            port.tls.reloadEvery(20);

            Await.until("only the open connection needs the old context", () -> context.refCnt() == 1);
            assertServed(port, SecuredCluster.dialer(port.certificates.root(), ""), "root", false);
            assertThat(EchoPort.echoes(kept)).isTrue();
            kept.close();
            Await.until("the old context is free", () -> context.refCnt() == 0);
        }
    }

    private static EchoPort start(TestCertificates ca, Function<TestCertificates, TlsFiles> node) throws Exception {
        return new EchoPort(ca, node, TlsProvider.AUTO, false, PortRules.Kind.CLIENTS, 100, Long.MAX_VALUE)
                .runHandshakes();
    }

    private static void assertServed(EchoPort port, Dialer dialer, String identity, boolean isNative) throws Exception {
        assertThat(port.dial(dialer, port.address()).get()).isEqualTo(identity + "\n");
        assertThat(nextEngine(port) instanceof ReferenceCountedOpenSslEngine)
                .as("uses BoringSSL")
                .isEqualTo(isNative);
    }

    private static SSLEngine nextEngine(EchoPort port) throws InterruptedException {
        Channel served = port.served.take();
        return (served instanceof RelayedChannel relayed ? relayed.socket : served)
                .pipeline()
                .get(SslHandler.class)
                .engine();
    }
}
