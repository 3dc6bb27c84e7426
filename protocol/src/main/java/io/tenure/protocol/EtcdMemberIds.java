package io.tenure.protocol;

import java.util.OptionalInt;

/**
 * The IDs under which the etcd port shows the members. etcdctl prints them in hexadecimal, where they end with the four
 * decimal digits of the node's ID: node 12 is {@code e7cd0012}. So no such ID can be taken for that of another node.
 * They are small enough for JSON tools that keep numbers as doubles.
 */
public final class EtcdMemberIds {
    private static final String PREFIX = "e7cd";
    private static final long FIRST_ID = Long.parseLong(PREFIX + "0000", 16);

    private EtcdMemberIds() {}

    public static long of(int nodeId) {
        return FIRST_ID + Integer.parseUnsignedInt(Integer.toString(nodeId), 16);
    }

    /** Returns the node of an ID as etcdctl prints it, in hexadecimal or decimal, or nothing for any other text. */
    public static OptionalInt parseNode(String text) {
        String hex = text.matches("[0-9]{1,18}") ? Long.toHexString(Long.parseLong(text)) : text;
        return hex.matches("(?i)" + PREFIX + "[0-9]{4}")
                ? OptionalInt.of(Integer.parseInt(hex.substring(PREFIX.length())))
                : OptionalInt.empty();
    }
}
