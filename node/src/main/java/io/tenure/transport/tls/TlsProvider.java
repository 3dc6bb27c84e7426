package io.tenure.transport.tls;

/** The library with which a node accepts TLS connections. It always opens its own with the JDK. */
public enum TlsProvider {
    /**
     * BoringSSL for clients that announce that their keys suit it, and the JDK for all others. Those may also close
     * their side before they read, after which Netty's engine for BoringSSL could send them nothing.
     */
    AUTO,
    JDK
}
