package io.tenure.protocol;

import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What tells two clusters apart, even under one name. A part that a node has not stated is unknown, and matches any
 * value. The text form is {@code NAME[@RESTORED_AT][:UID][/FOUNDING_ID]}.
 *
 * @param name the setting {@code clusterId}
 * @param restoredAt the index at which the cluster was restored or recovered, 0 if it never was, or {@link #UNKNOWN}
 * @param uid the random number that the first change of members has drawn, or 0 if it is unknown
 * @param foundingId the random number that the founding or the restore has drawn, or 0 if it is unknown
 */
public record ClusterIdentity(String name, long restoredAt, long uid, long foundingId) {
    public static final long UNKNOWN = -1;

    public static ClusterIdentity of(HelloReply hello) {
        return new ClusterIdentity(
                hello.getClusterId(),
                hello.hasRestoredAt() ? hello.getRestoredAt() : UNKNOWN,
                hello.getClusterUid(),
                hello.getFoundingId());
    }

    public static ClusterIdentity of(NodeStatus status) {
        return new ClusterIdentity(
                status.getClusterId(),
                status.hasRestoredAt() ? status.getRestoredAt() : UNKNOWN,
                status.getClusterUid(),
                status.getFoundingId());
    }

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static ClusterIdentity parse(String text) {
        Matcher parts = Pattern.compile(
                        "([A-Za-z0-9._-]{1,64})(?:@([0-9]{1,18}))?(?::([0-9a-f]{16}))?(?:/([0-9a-f]{16}))?")
                .matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text
                    + "' is not a cluster ID; use the clusterId of the nodes, or the identity that 'kv status' prints");
        }
        return new ClusterIdentity(
                parts.group(1),
                parts.group(2) == null ? UNKNOWN : Long.parseLong(parts.group(2)),
                parts.group(3) == null ? 0 : HexFormat.fromHexDigitsToLong(parts.group(3)),
                parts.group(4) == null ? 0 : HexFormat.fromHexDigitsToLong(parts.group(4)));
    }

    /** Names each cluster with its addresses, for an error message. */
    public static String describeConflict(Map<String, List<String>> addressesByCluster) {
        return "the addresses lead to different clusters: "
                + addressesByCluster.entrySet().stream()
                        .map(each -> each.getKey() + " at " + String.join(",", each.getValue()))
                        .collect(Collectors.joining(", and "));
    }

    /**
     * Groups addresses by the text form of their cluster. An address that matches several clusters goes to the first.
     */
    public static Map<String, List<String>> group(Map<String, ClusterIdentity> byAddress) {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        Map<String, ClusterIdentity> left = new LinkedHashMap<>(byAddress);
        while (!left.isEmpty()) {
            ClusterIdentity cluster = left.values().iterator().next();
            List<String> addresses = new ArrayList<>();
            for (String address : List.copyOf(left.keySet())) {
                if (cluster.matches(left.get(address))) {
                    cluster = cluster.completedBy(left.remove(address));
                    addresses.add(address);
                }
            }
            groups.put(cluster.toString(), List.copyOf(addresses));
        }
        return groups;
    }

    /** Returns whether two random IDs are both known, and are not the same. */
    public static boolean areDifferent(long id, long other) {
        return id != other && id != 0 && other != 0;
    }

    /** Returns whether the two identities agree in every part that is known in both. */
    public boolean matches(ClusterIdentity other) {
        return name.equals(other.name)
                && (restoredAt == other.restoredAt || restoredAt == UNKNOWN || other.restoredAt == UNKNOWN)
                && !areDifferent(uid, other.uid)
                && !areDifferent(foundingId, other.foundingId);
    }

    /**
     * Returns whether a watch would resume at this position in an unrelated log. One from before a restore would not,
     * because the node makes it list its keys again.
     */
    public boolean isForeignPosition(long index, long positionsFoundingId) {
        return areDifferent(foundingId, positionsFoundingId) && index >= restoredAt;
    }

    /** Throws if the node that sent this handshake belongs to another cluster. */
    public void require(HelloReply hello) throws IOException {
        if (!matches(of(hello))) {
            throw new IOException("it belongs to cluster " + of(hello) + ", not to " + this);
        }
    }

    /** Takes the unknown parts from an identity that matches. */
    public ClusterIdentity completedBy(ClusterIdentity other) {
        return new ClusterIdentity(
                name,
                restoredAt == UNKNOWN ? other.restoredAt : restoredAt,
                uid == 0 ? other.uid : uid,
                foundingId == 0 ? other.foundingId : foundingId);
    }

    public ClusterIdentity withFoundingId(long id) {
        return new ClusterIdentity(name, restoredAt, uid, id);
    }

    /** Returns a handshake reply with the parts of this identity other than its name. */
    public HelloReply asHello() {
        HelloReply.Builder hello = HelloReply.newBuilder().setClusterUid(uid).setFoundingId(foundingId);
        return (restoredAt == UNKNOWN ? hello : hello.setRestoredAt(restoredAt)).build();
    }

    public void addTo(NodeStatus.Builder status) {
        status.setClusterUid(uid).setFoundingId(foundingId);
        if (restoredAt != UNKNOWN) {
            status.setRestoredAt(restoredAt);
        }
    }

    @Override
    public String toString() {
        return name
                + (restoredAt == UNKNOWN ? "" : "@" + restoredAt)
                + (uid == 0 ? "" : ":" + HexFormat.of().toHexDigits(uid))
                + (foundingId == 0 ? "" : "/" + HexFormat.of().toHexDigits(foundingId));
    }
}
