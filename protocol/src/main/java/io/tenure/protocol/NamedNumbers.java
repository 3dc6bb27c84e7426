package io.tenure.protocol;

import io.tenure.protocol.proto.NodeStatus;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the named metrics of a node's status, which travel as a list. Any thread. */
public final class NamedNumbers {
    private NamedNumbers() {}

    /** Returns the numbers by name. For a repeated name the last value wins, as in a protobuf map. */
    public static SortedMap<String, Long> of(NodeStatus status) {
        SortedMap<String, Long> numbers = new TreeMap<>();
        status.getNumbersList().forEach(number -> numbers.put(number.getName(), number.getValue()));
        return numbers;
    }
}
