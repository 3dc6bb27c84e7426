package io.tenure.security;

/**
 * The setting {@code security.etcdUser}, as it applies to one certificate of {@code security.etcdCa}.
 *
 * @param name the user as which the certificate acts, unless it names one itself
 * @param commonName the certificate's; empty text if it has none
 * @param usesCommonNames whether a common name is a user
 */
public record DefaultUser(String name, String commonName, boolean usesCommonNames) {
    /**
     * Returns the certificate's user, which may not exist. A removed user stays that of its certificates, or the
     * removal would give them the default's rights.
     */
    public Identity identityAmong(Users users) {
        boolean namesUser = users.isRemoved(commonName) || (usesCommonNames && users.named(commonName) != null);
        return Identity.ofUser(namesUser ? commonName : name);
    }
}
