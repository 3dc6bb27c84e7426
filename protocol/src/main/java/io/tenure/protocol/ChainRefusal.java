package io.tenure.protocol;

import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;

/** Explains why Java refuses the other side's certificate although a trusted CA has signed its chain. */
public final class ChainRefusal {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";

    private static final Set<CertPathValidatorException.Reason> UNTRUSTED = Set.of(
            PKIXReason.NO_TRUST_ANCHOR,
            PKIXReason.NAME_CHAINING,
            CertPathValidatorException.BasicReason.INVALID_SIGNATURE);

    private ChainRefusal() {}

    /** Returns empty if the CA is unknown, or if the failure is not about the chain. */
    public static Optional<String> of(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathValidatorException invalid) {
                return UNTRUSTED.contains(invalid.getReason()) ? Optional.empty() : Optional.of(describe(invalid));
            }
        }
        return Optional.empty();
    }

    private static String describe(CertPathValidatorException invalid) {
        boolean hasConstraints = invalid.getCertPath() != null
                && invalid.getCertPath().getCertificates().stream()
                        .anyMatch(each -> ((X509Certificate) each).getExtensionValue(NAME_CONSTRAINTS) != null);
        return "Java refuses its certificate chain: "
                + OneLine.of(String.valueOf(invalid.getMessage()), Limits.REASON_CHARS_MAX)
                + (hasConstraints ? "; a CA in that chain has name constraints, so try a CA without them" : "");
    }
}
