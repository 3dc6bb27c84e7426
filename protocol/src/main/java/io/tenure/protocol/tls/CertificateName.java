package io.tenure.protocol.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who a certificate stands for. It is a URI among the subject alternative names: {@code urn:tenure:REALM:node},
 * {@code :root}, {@code :monitor} or {@code :user:NAME}.
 *
 * @param user empty unless the role is {@link Role#USER}
 */
public record CertificateName(String realm, Role role, String user) {
    /** What the holder of a certificate is. */
    public enum Role {
        NODE,
        ROOT,
        MONITOR,
        USER
    }

    private static final int URI_NAME_TYPE = 6;

    /** The regular expression of a realm. */
    public static final String REALM = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

    private static final String USER = "[a-z0-9][a-z0-9._-]{0,63}";
    private static final Pattern URI =
            Pattern.compile("urn:tenure:(" + REALM + "):(?:(node|root|monitor)|user:(" + USER + "))");

    /** Names that no user may have. Redis clients send "default" if they have no user name. */
    private static final Set<String> RESERVED_USERS = Set.of("default", "node", "monitor");

    /** The user that has root's tokens. It is always an administrator, and is not the root certificate. */
    public static final String ROOT_USER = "root";

    /** Returns the name in a certificate; empty if it has none, or several. This does not verify the certificate. */
    public static Optional<CertificateName> of(X509Certificate certificate) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException e) {
            return Optional.empty();
        }
        List<CertificateName> found = names == null
                ? List.of()
                : names.stream()
                        .filter(name -> name.get(0).equals(URI_NAME_TYPE))
                        .flatMap(name -> parse((String) name.get(1)).stream())
                        .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    static Optional<CertificateName> parse(String uri) {
        Matcher parts = URI.matcher(uri);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                parts.group(3) != null
                        ? new CertificateName(parts.group(1), Role.USER, parts.group(3))
                        : new CertificateName(
                                parts.group(1), Role.valueOf(parts.group(2).toUpperCase(Locale.ROOT)), ""));
    }

    /** Returns why this cannot be a realm, or null. */
    public static String wrongWithRealm(String realm) {
        return realm.matches(REALM)
                ? null
                : "a realm has 1 to 64 letters, digits, dots, hyphens and underscores, and begins with a letter or digit";
    }

    /** Returns why this cannot be the name of a user, or null. */
    public static String wrongWithUser(String name) {
        if (RESERVED_USERS.contains(name)) {
            return "the user name " + name + " is reserved; choose another one";
        }
        return name.matches(USER)
                ? null
                : "a user name has 1 to 64 lowercase letters, digits, dots, hyphens and underscores, and begins with a letter or digit";
    }

    public String toUri() {
        return "urn:tenure:" + realm + ":" + role.name().toLowerCase(Locale.ROOT) + (user.isEmpty() ? "" : ":" + user);
    }
}
