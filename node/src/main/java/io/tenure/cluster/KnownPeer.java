package io.tenure.cluster;

/**
 * The data directory and the boot with which a peer last connected.
 *
 * @param incarnation the random ID of the peer's data directory
 * @param bootCount how often the peer has started from that directory; {@link #SHUT_OUT} if the directory is banned
 * @param bootId the random ID of that boot, or 0; two IDs with the same count reveal a restored directory
 */
public record KnownPeer(int id, long incarnation, long bootCount, long bootId) {
    /** Higher than any real boot count, so that every later boot from this directory is refused as outdated. */
    public static final long SHUT_OUT = Long.MAX_VALUE;
}
