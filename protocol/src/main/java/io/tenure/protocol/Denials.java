package io.tenure.protocol;

import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;

/**
 * Explains why a client and a node do not accept each other, and what to do about it. Each text follows the node's
 * address.
 */
public final class Denials {
    private static final String WITHOUT_TLS = "if the node has no security settings, connect without a CA (TENURE_CA)";

    /**
     * The explanation for a close during the TLS handshake. This is not treated as a denial, because a proxy in front
     * of a stopped node also closes.
     */
    static final String CLOSED_DURING_TLS =
            "it closed the connection during the TLS handshake; if it is a load balancer, check that a node runs behind it; "
                    + "if many clients are connecting at once, try again; " + WITHOUT_TLS;

    private Denials() {}

    /** Returns the denial if the failure is one of TLS that a retry would repeat, and otherwise null. */
    static Denial ofTls(Throwable failure) {
        SSLException tls = find(failure, SSLException.class);
        if (tls == null) {
            return null;
        }
        if (tls instanceof NotSslRecordException) {
            return new Denial(
                    "it does not respond in TLS; check that this is the client port, and " + WITHOUT_TLS, false);
        }
        CertificateException certificate = find(tls, CertificateException.class);
        if (certificate != null) {
            return new Denial(ofNodeCertificate(certificate), true);
        }
        // Match on the message, because the JDK has no exception type for TLS alerts. The text is not localized.
        String message = String.valueOf(tls.getMessage());
        if (message.endsWith("Received fatal alert: illegal_parameter")) { // BoringSSL's alert for a wrong key usage.
            return new Denial(
                    "it rejected the client's certificate or handshake; check that the certificate's key usage includes"
                            + " digitalSignature",
                    true);
        }
        return message.matches(".*Received fatal alert: (\\w*certificate\\w*|unknown_ca)")
                ? new Denial(
                        "it rejected the client's certificate; check that the cluster's current CA has issued it for a client,"
                                + " and that it has not expired",
                        true)
                : null;
    }

    private static String ofNodeCertificate(CertificateException failure) {
        if (find(failure, CertificateExpiredException.class) != null) {
            return "its certificate has expired; renew it with 'tenure certs --renew', or check this machine's clock";
        }
        if (find(failure, CertificateNotYetValidException.class) != null) {
            return "its certificate is not valid yet; check this machine's clock";
        }
        if (find(failure, CertPathBuilderException.class) != null
                || find(failure, CertPathValidatorException.class) != null) {
            return ChainRefusal.of(failure)
                    .orElse("its certificate is not from a CA that this client trusts;"
                            + " use the ca.pem of this cluster (TENURE_CA)");
        }
        String message = OneLine.of(String.valueOf(failure.getMessage()), Limits.REASON_CHARS_MAX);
        if (message.startsWith("No subject alternative") || message.startsWith("No name matching")) {
            return "its certificate is not valid for this host name or address; connect by a name that it lists, or add"
                    + " this one with 'tenure certs --nodes HOST --extra-names NAME --renew'";
        }
        return message;
    }

    /** Explains a handshake that the node has denied for this reason. */
    static Denial ofHandshake(Channel channel, String reason, boolean hasToken) {
        String told = OneLine.of(reason, Limits.REASON_CHARS_MAX);
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (told.contains("TENURE_")) {
            return new Denial(told, false);
        }
        if (tls == null) {
            return new Denial(
                    told
                            + "; set TENURE_CA to the cluster's ca.pem, and TENURE_TOKEN_FILE or TENURE_CERT and TENURE_KEY",
                    false);
        }
        // Check whether a certificate was really sent, because the JDK withholds one whose CA the node does not trust.
        return hasToken || tls.engine().getSession().getLocalCertificates() != null
                ? new Denial(told, false)
                : new Denial(
                        told
                                + "; the client has neither a token (TENURE_TOKEN_FILE) nor a certificate from this cluster's CA"
                                + " (TENURE_CERT and TENURE_KEY)",
                        true);
    }

    private static <T> T find(Throwable failure, Class<T> type) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return type.cast(each);
            }
        }
        return null;
    }
}
