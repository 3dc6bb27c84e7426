package io.tenure.protocol;

import io.tenure.protocol.proto.TermRecord.End;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Why a leadership has ended, for the timeline and the server log.
 *
 * @param code the reason's name in JSON
 * @param description a sentence for operators
 */
public record EndReason(String code, String description) {
    /**
     * Describes the recorded end of a leadership.
     *
     * @param unreached the members that the leader could not reach, if it gave way because of a cut link
     * @param hasStopped whether the leader's process was gone soon afterwards
     */
    public static EndReason of(End end, int leader, List<Integer> unreached, boolean hasStopped) {
        String node = "Node " + leader;
        EndReason shutdown = new EndReason("shutdown", node + " gave up leadership and stopped.");
        return switch (end) {
            case END_TRANSFER -> new EndReason("transfer", node + " handed over leadership on request.");
            case END_LATENCY ->
                new EndReason("placement", node + " handed over leadership to a node that serves the clients faster.");
            case END_PLACEMENT ->
                new EndReason("placement", node + " handed over leadership to a node that the settings prefer.");
            case END_CUT_LINK ->
                new EndReason(
                        "cut_link",
                        node + " handed over leadership, because it could not reach "
                                + unreached.stream().map(id -> "node " + id).collect(Collectors.joining(" and "))
                                + ".");
            case END_BAD_LINKS ->
                new EndReason("bad_links", node + " gave up leadership, because its links lost or delayed packets.");
            case END_SLOW_DISK -> new EndReason("slow_disk", node + " gave up leadership, because its disk was slow.");
            case END_SATURATED_LINKS ->
                new EndReason(
                        "saturated_links", node + " gave up leadership, because its links could not carry the writes.");
            case END_STALLED_DISK ->
                new EndReason("stalled_disk", node + " stepped down, because its disk had stalled.");
            case END_FULL_DISK ->
                new EndReason(
                        "full_disk", node + " gave up leadership, because it or the voters that it reached were full.");
            case END_SESSION_IDS ->
                new EndReason("new_term", node + " stepped down, because its term had run out of session IDs.");
            case END_NEWER_TERM ->
                new EndReason("new_term", node + " stepped down, because another member had started an election.");
            case END_SHUTDOWN -> shutdown;
            case END_REMOVAL ->
                new EndReason("removal", node + " handed over leadership, because it was being removed.");
            case END_STALLED -> new EndReason("stalled", node + " stepped down, because it could not commit writes.");
            case END_PAUSED ->
                new EndReason("timeout", node + " sent no heartbeats, because its process or machine was paused.");
            case END_LOST_MAJORITY ->
                new EndReason("lost_majority", node + " lost contact with the majority and could not renew its lease.");
            case END_HANDED_OVER ->
                hasStopped ? shutdown : new EndReason("transfer", node + " handed over leadership.");
            case END_CONNECTION_LOST ->
                new EndReason(
                        "connection_lost",
                        "The connection to node " + leader + " closed, so it has probably crashed or was killed.");
            case END_RELEASED ->
                hasStopped ? shutdown : new EndReason("unknown", node + " gave up leadership or restarted.");
            case END_TIMEOUT -> new EndReason("timeout", "The heartbeats of node " + leader + " stopped arriving.");
            case END_UNKNOWN, UNRECOGNIZED ->
                new EndReason("unknown", node + " was replaced, and no member has recorded why.");
        };
    }
}
