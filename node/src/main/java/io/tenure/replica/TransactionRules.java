package io.tenure.replica;

import io.tenure.cluster.MemberFormats;
import io.tenure.storage.entry.Format;
import java.util.List;
import java.util.stream.Collectors;

/** The transaction limits and formats that the members allow. {@code members} are the founding ones, as none change before format 3. */
record TransactionRules(int valueBytesMax, int self, List<Integer> members, MemberFormats formats) {
    /** Why the log may not switch to format 2, for a client; null if it may. */
    String objectionToSwitch() {
        List<Integer> behind =
                members.stream().filter(id -> allowedBy(id) < Format.SECOND).toList();
        if (behind.isEmpty()) {
            return null;
        }
        int last = behind.size() - 1;
        String who = last == 0
                ? "node " + behind.get(0) + " is"
                : "nodes "
                        + behind.subList(0, last).stream().map(String::valueOf).collect(Collectors.joining(", "))
                        + " and " + behind.get(last) + " are";
        return "deletes, conditions, counters, transactions and binary (non-UTF-8) data are refused until " + who
                + " upgraded and started without formatMax: " + Format.FIRST;
    }

    private int allowedBy(int member) {
        return member == self ? formats.own() : formats.ofPeers().getOrDefault(member, Format.FIRST);
    }
}
