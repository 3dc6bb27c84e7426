package io.tenure.config;

import io.tenure.command.FileNames;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.RevocationFile;
import io.tenure.protocol.tls.TlsFiles;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of TLS and authentication ({@code security}). The files are not read here.
 *
 * @param ca the path of the trusted certificates; like the next two, it is absolute or relative to the working
 *     directory
 * @param crl the path of the certificate revocation lists, or null
 * @param realm the name that the certificates of this cluster carry
 * @param openMetrics whether {@code /metrics} needs no identity
 * @param reloadMillis how often the contents of the files are compared with those in use
 * @param commonNames whether the etcd port takes the common name of a certificate without a role for a user
 * @param etcdCa the path of further CAs for the etcd port's clients; like the next two, null if the port has no files
 * @param etcdUser the user of every certificate of {@code etcdCa} that names none, or null
 */
public record SettingsSecurity(
        String ca,
        String certificate,
        String key,
        String crl,
        String realm,
        Stage stage,
        boolean openMetrics,
        int reloadMillis,
        boolean commonNames,
        String etcdCa,
        String etcdCertificate,
        String etcdKey,
        String etcdUser) {
    /** The value of {@code security} that lets a node run without TLS beyond loopback. */
    static final String NONE = "none";

    private static final Pattern REALM = Pattern.compile(CertificateName.REALM);
    private static final String REALM_ALLOWED =
            "1..64 letters, digits, dots, dashes, underscores, beginning with a letter or digit";
    private static final Pattern ANY_TEXT = Pattern.compile(".*");
    private static final String USER_ALLOWED = "the name of a user";

    /** The steps by which a running cluster moves to TLS, one rolling restart each. */
    public enum Stage {
        /** Accepts TLS and plaintext, and connects in plaintext. */
        ACCEPT,
        /** Accepts TLS and plaintext, and connects with TLS. */
        CONNECT,
        /** Accepts only TLS, and connects with TLS. */
        REQUIRE;

        /** From 1 to 3, as metrics report it. */
        public int number() {
            return switch (this) {
                case ACCEPT -> 1;
                case CONNECT -> 2;
                case REQUIRE -> 3;
            };
        }

        public boolean acceptsPlaintext() {
            return this != REQUIRE;
        }

        public boolean dialsTls() {
            return this != ACCEPT;
        }
    }

    /** Empty if the settings have no {@code security}, or {@code security: none}. */
    static Optional<SettingsSecurity> read(SettingsSection top, String clusterId) {
        if (!top.has("security") || top.isWord("security", NONE)) {
            return Optional.empty();
        }
        SettingsSection section = top.section("security", SettingsKeys.SECURITY, NONE + ", or a group of ");
        String realm = section.matching("realm", false, REALM, REALM_ALLOWED);
        if (realm == null && !REALM.matcher(clusterId).matches()) {
            throw top.refuse(
                    "clusterId",
                    clusterId,
                    "it cannot be the realm of certificates",
                    "any, if you also set security.realm");
        }
        boolean hasEtcdFiles = section.has("etcdCa") || section.has("etcdCertificate") || section.has("etcdKey");
        return Optional.of(new SettingsSecurity(
                SettingsPaths.file(section, "ca"),
                SettingsPaths.file(section, "certificate"),
                SettingsPaths.file(section, "key"),
                section.has("crl") ? SettingsPaths.file(section, "crl") : null,
                realm == null ? clusterId : realm,
                section.choice("stage", Stage.REQUIRE),
                section.bool("openMetrics", false),
                section.whole("reloadMillis", 30_000, 50, 86_400_000),
                section.bool("commonNames", false),
                hasEtcdFiles ? SettingsPaths.file(section, "etcdCa") : null,
                hasEtcdFiles ? SettingsPaths.file(section, "etcdCertificate") : null,
                hasEtcdFiles ? SettingsPaths.file(section, "etcdKey") : null,
                readEtcdUser(section, hasEtcdFiles)));
    }

    private static String readEtcdUser(SettingsSection section, boolean hasEtcdFiles) {
        String user = section.matching("etcdUser", false, ANY_TEXT, USER_ALLOWED);
        if (user != null && CertificateName.wrongWithUser(user) != null) {
            throw section.refuse("etcdUser", user, CertificateName.wrongWithUser(user), USER_ALLOWED);
        }
        if (user != null && !hasEtcdFiles) {
            throw section.refuse(
                    "etcdUser",
                    user,
                    "it applies only to the certificates of etcdCa",
                    USER_ALLOWED + ", if you also set security.etcdCa");
        }
        return user;
    }

    public TlsFiles files() {
        return new TlsFiles(FileNames.path(ca), FileNames.path(certificate), FileNames.path(key));
    }

    public Optional<RevocationFile> crlFile() {
        return Optional.ofNullable(crl).map(FileNames::path).map(RevocationFile::new);
    }

    /** The files that the etcd port uses besides, if it has any. */
    public Optional<TlsFiles> etcdFiles() {
        return Optional.ofNullable(etcdCa)
                .map(path ->
                        new TlsFiles(FileNames.path(path), FileNames.path(etcdCertificate), FileNames.path(etcdKey)));
    }

    String summary() {
        return "TLS in stage " + stage.name().toLowerCase(Locale.ROOT) + " for realm " + realm + ", with certificate "
                + certificate + ", key " + key + " and CA " + ca + ", checked for changes every " + reloadMillis + " ms"
                + (crl == null ? "" : "; the certificates in " + crl + " are revoked")
                + (etcdCa == null ? "" : "; the etcd port shows " + etcdCertificate + " and also trusts " + etcdCa)
                + (commonNames ? "; common names are users on the etcd port" : "")
                + (etcdUser == null ? "" : "; other certificates of " + etcdCa + " act as user " + etcdUser)
                + (openMetrics ? "; /metrics is open to everyone" : "");
    }
}
