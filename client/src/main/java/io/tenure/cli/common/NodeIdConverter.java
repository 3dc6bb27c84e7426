package io.tenure.cli.common;

import io.tenure.protocol.EtcdMemberIds;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a node's ID, or the ID that etcdctl shows for that node. */
public final class NodeIdConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Throws {@link IllegalArgumentException} for any other text. */
    public static int parse(String text) {
        if (text.matches("[0-9]{1,4}")) {
            return Integer.parseInt(text);
        }
        return EtcdMemberIds.parseNode(text)
                .orElseThrow(
                        () -> new IllegalArgumentException("'" + text + "' is not a node ID; use a number from 0 to"
                                + " 9999, as 'kv members' shows it, or an ID from 'etcdctl member list'"));
    }
}
