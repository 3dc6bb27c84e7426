package io.tenure.cli.common;

import io.tenure.protocol.EtcdMemberIds;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a node's ID, or the ID that etcdctl shows for that node. */
public final class NodeIdConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (text.matches("[0-9]{1,4}")) {
            return Integer.parseInt(text);
        }
        return EtcdMemberIds.parseNode(text)
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is not a node ID; use a number from 0 to"
                        + " 9999, as 'kv members' shows it, or an ID from 'etcdctl member list'"));
    }
}
