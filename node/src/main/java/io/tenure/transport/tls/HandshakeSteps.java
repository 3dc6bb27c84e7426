package io.tenure.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Drives an {@link SSLEngine} through its handshake, as far as the received bytes allow. One thread at a time may
 * advance it, and any thread may close it.
 */
final class HandshakeSteps {
    /** The most that the other side may send during a handshake. A chain of three RSA certificates has about 5 KiB. */
    static final int INPUT_BYTES_MAX = 32 << 10;

    private static final int RECORD_HEADER_BYTES = 5;
    private static final int RECORD_BYTES_MAX = 16 << 10;
    private static final int ALERT_TYPE = 21;
    private static final int ALERT_BYTES = 2;

    /**
     * Checks a certificate after the handshake. This is needed because a resumed TLS session bypasses the trust
     * manager.
     */
    @FunctionalInterface
    interface Check {
        /** Returns {@link TlsEstablished#hasDefaultUser}. */
        boolean verify(X509Certificate[] chain) throws CertificateException;
    }

    /**
     * What a step has produced.
     *
     * @param established null unless the handshake is complete
     * @param failure null unless the handshake has failed; the output is then an alert, or empty
     */
    record Result(ByteBuf output, Session established, String failure) {}

    /** A complete handshake; {@code rest} has the bytes that arrived after it. */
    record Session(SSLEngine engine, TlsEstablished peer, ByteBuf rest) {}

    private final Function<ByteBuf, SSLEngine> engines;
    private final Check check;
    private final ByteBuf input = Unpooled.buffer(0);
    private SSLEngine engine;

    /** Guarded by this, which is never locked during a step. */
    private boolean isAdvancing;

    private boolean isClosed;

    /** {@code engines} gets the client's first record, or no bytes on the side that dials. */
    HandshakeSteps(Function<ByteBuf, SSLEngine> engines, Check check) {
        this.engines = engines;
        this.check = check;
    }

    /** Continues with more bytes. It takes milliseconds of CPU time, and throws nothing. */
    Result advance(ByteBuf received) {
        if (!beginStep()) {
            return new Result(Unpooled.EMPTY_BUFFER, null, TlsErrors.CLOSED);
        }
        try {
            return step(received);
        } finally {
            endStep();
        }
    }

    private synchronized boolean beginStep() {
        isAdvancing = !isClosed;
        return isAdvancing;
    }

    private synchronized void endStep() {
        isAdvancing = false;
        if (isClosed) {
            close();
        }
    }

    /** Releases the engine, at once or at the end of a running step. Retain a session's engine before that. */
    synchronized void close() {
        isClosed = true;
        if (!isAdvancing) {
            ReferenceCountUtil.release(engine);
            engine = null;
        }
    }

    private Result step(ByteBuf received) {
        input.writeBytes(received, received.readerIndex(), received.readableBytes());
        ByteBuf output = Unpooled.buffer(0);
        try {
            if (engine == null) {
                engine = engines.apply(input);
                engine.beginHandshake();
            }
            return new Result(output, exchange(output) ? new Session(engine, verifiedPeer(), input) : null, null);
        } catch (CertificateException e) {
            // The engine has no alert for this. Its output has a new session ticket, with which the client would resume
            // forever. Without one, it returns to a full handshake, whose alert tells it the cause.
            return new Result(Unpooled.EMPTY_BUFFER, null, TlsErrors.inWords(e));
        } catch (SSLException | RuntimeException e) {
            return new Result(withAlert(output), null, TlsErrors.inWords(e));
        }
    }

    /** While this is true, the side that accepts must not advance, because the record decides on the engine. */
    static boolean isFirstRecordPartial(ByteBuf input) {
        if (!input.isReadable(RECORD_HEADER_BYTES)) {
            return input.isReadable();
        }
        int length = input.getUnsignedShort(RECORD_HEADER_BYTES - Short.BYTES);
        return length <= RECORD_BYTES_MAX && !input.isReadable(RECORD_HEADER_BYTES + length);
    }

    /** Returns whether the handshake is complete. */
    private boolean exchange(ByteBuf output) throws SSLException {
        ByteBuffer scratch = newScratch();
        boolean mayHaveOutput = false;
        while (true) {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
            boolean reads = !mayHaveOutput && engine.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP;
            SSLEngineResult result = reads ? unwrap(scratch) : wrap(scratch, output);
            if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW) {
                return false;
            }
            if (result.getStatus() != SSLEngineResult.Status.OK
                    || result.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                throw new SSLException("the other side has ended the TLS handshake");
            }
            if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
                return true;
            }
            // BoringSSL asks for input although it can continue without, and only a wrap ends its handshake.
            mayHaveOutput = engine instanceof ReferenceCounted
                    && (reads
                            || result.bytesProduced() > 0
                            || result.getHandshakeStatus() == HandshakeStatus.NEED_TASK);
        }
    }

    private SSLEngineResult unwrap(ByteBuffer scratch) throws SSLException {
        // OpenSSL does not encrypt the alert with which it refuses a server, and the JDK would report a failed
        // decryption.
        int start = input.readerIndex();
        if (!engine.getUseClientMode()
                && input.isReadable(RECORD_HEADER_BYTES + ALERT_BYTES)
                && input.getByte(start) == ALERT_TYPE
                && input.getShort(start + RECORD_HEADER_BYTES - Short.BYTES) == ALERT_BYTES) {
            throw new SSLException(TlsErrors.ofAlert(input.getUnsignedByte(start + RECORD_HEADER_BYTES + 1)));
        }
        SSLEngineResult result = engine.unwrap(input.nioBuffer(), scratch.clear());
        if (result.bytesProduced() > 0) {
            throw new SSLException("it has sent data before the end of the TLS handshake");
        }
        input.skipBytes(result.bytesConsumed());
        boolean isPartial = result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW;
        if ((isPartial ? input.writerIndex() : input.readerIndex()) > INPUT_BYTES_MAX) {
            throw new SSLException("its TLS handshake is larger than " + (INPUT_BYTES_MAX >> 10) + " KiB");
        }
        return result;
    }

    private SSLEngineResult wrap(ByteBuffer scratch, ByteBuf output) throws SSLException {
        SSLEngineResult result = engine.wrap(ByteBuffer.allocate(0), scratch.clear());
        output.writeBytes(scratch.flip());
        return result;
    }

    private ByteBuffer newScratch() {
        return ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    }

    private TlsEstablished verifiedPeer() throws CertificateException {
        X509Certificate[] chain;
        try {
            var shown = engine.getSession().getPeerCertificates();
            chain = Arrays.copyOf(shown, shown.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException e) {
            return new TlsEstablished(Optional.empty(), false); // Only a client may come without a certificate.
        }
        return new TlsEstablished(Optional.of(chain[0]), check.verify(chain));
    }

    private ByteBuf withAlert(ByteBuf output) {
        if (engine == null) {
            return output;
        }
        engine.closeOutbound();
        ByteBuffer scratch = newScratch();
        try {
            while (!engine.isOutboundDone() && wrap(scratch, output).bytesProduced() > 0) {
                // The alert may follow records that were ready before the failure.
            }
            return output;
        } catch (SSLException e) {
            return Unpooled.EMPTY_BUFFER; // The other side learns of the failure when the connection closes.
        }
    }
}
