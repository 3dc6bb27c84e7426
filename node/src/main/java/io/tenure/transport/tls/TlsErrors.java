package io.tenure.transport.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.tenure.protocol.ChainRefusal;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains why TLS with the other side of a connection has failed, for a node's log. */
public final class TlsErrors {
    /** The advice for a handshake that hangs. The certificates are the first large packets of a connection. */
    public static final String IF_RUNNING =
            ". Check whether the network drops large packets (MTU), or that process is paused";
    /** A node without TLS takes the handshake for an invalid frame, and closes the connection. */
    static final String CLOSED =
            "it closed the connection during the TLS handshake; check that it has the security setting, in any stage";

    static final String ABANDONED = "it began the TLS handshake, but then closed the connection" + IF_RUNNING;

    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("(?i)(?:Received fatal alert: |_ALERT_)(\\w*certificate\\w*|unknown_ca|decrypt_error)");

    /** The alerts by which the other side refuses a certificate (RFC 8446, section 6). */
    private static final Map<Integer, String> CERTIFICATE_ALERTS = Map.of(
            42, "bad_certificate",
            43, "unsupported_certificate",
            44, "certificate_revoked",
            45, "certificate_expired",
            46, "certificate_unknown",
            48, "unknown_ca",
            51, "decrypt_error");

    /** Java sends this alert when it closes a connection during the handshake. */
    private static final int USER_CANCELED = 90;

    private TlsErrors() {}

    static String ofAlert(int code) {
        if (code == USER_CANCELED) {
            return "it gave up during the TLS handshake, probably because it exited, or because the handshake took too long";
        }
        return CERTIFICATE_ALERTS.containsKey(code)
                ? ofCertificateAlert(CERTIFICATE_ALERTS.get(code))
                : "it ended the TLS handshake with alert " + code + "; its log or output has the cause";
    }

    /** OpenSSL sends decrypt_error if its CA has the right name but another key. */
    private static String ofCertificateAlert(String name) {
        return "it does not accept this node's certificate (TLS alert " + name + "); "
                + (name.equals("unknown_ca") || name.equals("decrypt_error")
                        ? "give it the CA file of this cluster"
                        : "its log or output has the cause");
    }

    static String inWords(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            causes.add(cause);
        }
        if (causes.stream().anyMatch(CertificateExpiredException.class::isInstance)) {
            return "its certificate has expired";
        }
        if (causes.stream().anyMatch(CertificateNotYetValidException.class::isInstance)) {
            return "its certificate is not valid yet; check the clocks of both machines";
        }
        if (causes.stream()
                .anyMatch(cause ->
                        cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException)) {
            return ChainRefusal.of(failure)
                    .orElse("its certificate is not signed by a CA that this node trusts (security.ca)");
        }
        if (causes.stream().anyMatch(NotSslRecordException.class::isInstance)) {
            return "it has sent bytes that are not TLS";
        }
        // BoringSSL's own message does not say why the trust manager has refused a certificate.
        String message = String.valueOf(causes.stream()
                .filter(CertificateException.class::isInstance)
                .findFirst()
                .orElse(failure)
                .getMessage());
        if (message.contains("TOO_MANY_KEY_UPDATES")) {
            return "it has sent more than 32 TLS records without data in a row";
        }
        Matcher alert = CERTIFICATE_ALERT.matcher(message);
        if (alert.find()) {
            return ofCertificateAlert(alert.group(1).toLowerCase(Locale.ROOT));
        }
        if (message.contains("protocol versions")
                || message.contains("Client requested protocol")
                || message.contains("UNSUPPORTED_PROTOCOL")) {
            return "it does not offer TLS 1.3, which Tenure requires; only the etcd port also accepts TLS 1.2";
        }
        return OneLine.of(message, Limits.REASON_CHARS_MAX);
    }
}
