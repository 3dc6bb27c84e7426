package io.tenure.raft;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node knows of the members, as the core publishes it. Immutable; each change makes a new instance.
 *
 * @param current the newest configuration that the node has heard of, which is ahead of its log while it catches up
 * @param committed the newest configuration of its log that it knows to be committed
 * @param contacts the members that it keeps connections to, by ID; they may include the node itself
 * @param isRemoved whether a peer has said that a committed configuration has removed this node
 */
public record MemberView(
        Configuration current, Configuration committed, SortedMap<Integer, Member> contacts, boolean isRemoved) {
    /** The view of a node that knows only this configuration. */
    public static MemberView of(Configuration only) {
        return of(only, only, List.of(only), false);
    }

    /** Creates a view whose contacts are all members of {@code known}, each with its newest addresses. */
    public static MemberView of(
            Configuration current, Configuration committed, List<Configuration> known, boolean isRemoved) {
        SortedMap<Integer, Member> contacts = new TreeMap<>();
        List<Configuration> oldestFirst = new ArrayList<>(known);
        oldestFirst.sort((one, other) -> one.isNewerThan(other) ? 1 : other.isNewerThan(one) ? -1 : 0);
        oldestFirst.forEach(each -> each.members().forEach(member -> contacts.put(member.id(), member)));
        contacts.keySet().removeIf(committed::hasRemoved);
        return new MemberView(current, committed, Collections.unmodifiableSortedMap(contacts), isRemoved);
    }
}
