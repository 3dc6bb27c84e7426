package io.tenure.transport.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.tenure.protocol.tls.CommonKeys;
import io.tenure.protocol.tls.TlsFileException;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections with BoringSSL, whose handshakes cost a fraction of the JDK's. Its engines hold native memory, so
 * each must be released. A replaced context is freed with its last engine. Thread-safe.
 */
final class BoringSsl implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(BoringSsl.class);

    /** Null while the JDK must be used. */
    private SslContext context;

    private boolean isClosed;

    /** Uses these keys from now on, or logs why it cannot. It blocks, and tests a handshake for {@code host}. */
    void load(NodeKeys keys, String host) {
        try {
            replace(testedContext(keys, host));
            LOGGER.info("loaded the certificates into BoringSSL");
        } catch (IOException | TlsFileException | RuntimeException | LinkageError e) {
            replace(null);
            LOGGER.warn(
                    "cannot use BoringSSL, so all TLS handshakes use the JDK, which needs more CPU time: {}",
                    e instanceof SSLException && e.getMessage() != null ? e.getMessage() : e.toString());
        }
    }

    private static SslContext testedContext(NodeKeys keys, String host) throws IOException, TlsFileException {
        if (!CommonKeys.cover(keys.contents())) {
            throw new SSLException(
                    "it needs P-256, P-384 or RSA keys and signatures in this node's certificate and its CAs");
        }
        if (!OpenSsl.isAvailable()) {
            throw new SSLException("its library did not load: " + OpenSsl.unavailabilityCause());
        }
        SslContext made = keys.contents().serverContext(SslProvider.OPENSSL_REFCNT);
        try {
            new MemoryConnection(keys, () -> made.newEngine(ByteBufAllocator.DEFAULT), host, Runnable::run).close();
            return ReferenceCountUtil.retain(made);
        } finally {
            ReferenceCountUtil.release(made);
        }
    }

    private synchronized void replace(SslContext next) {
        if (isClosed) {
            ReferenceCountUtil.release(next);
        } else {
            ReferenceCountUtil.release(context);
            context = next;
        }
    }

    /** Returns an engine for an accepted connection, or empty if the JDK must be used. */
    synchronized Optional<SSLEngine> newEngine() {
        return Optional.ofNullable(context).map(loaded -> loaded.newEngine(ByteBufAllocator.DEFAULT));
    }

    @Override
    public synchronized void close() {
        replace(null);
        isClosed = true;
    }
}
