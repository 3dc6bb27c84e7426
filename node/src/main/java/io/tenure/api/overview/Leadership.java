package io.tenure.api.overview;

import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TermRecord.End;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One term with a leader, from the records of all members that saw it. Times are Unix times on this node's clock. */
record Leadership(List<Sighting> sightings) {
    /** What one member has recorded. */
    record Sighting(Run run, TermRecord record) {
        boolean isOwn() {
            return run.node() == record.getLeader();
        }
    }

    /** Why a leadership ended, as a code of the API and as a sentence. */
    record Reason(String code, String description) {}

    long term() {
        return sightings.get(0).record().getTerm();
    }

    int leader() {
        return sightings.get(0).record().getLeader();
    }

    /** The leader's own record, unless it is lost. */
    Optional<Sighting> own() {
        return sightings.stream().filter(Sighting::isOwn).findAny();
    }

    long startMillis() {
        return sightings.stream()
                .mapToLong(seen -> seen.run().startMillis() + seen.record().getStartMillis())
                .min()
                .orElseThrow();
    }

    /**
     * Returns when this leadership ended, or null if it continues. {@code next} is null if no later leader is known.
     */
    Long endMillis(Leadership next) {
        List<Sighting> witnesses = own().filter(
                        own -> own.run().isLive() || own.record().hasEndMillis())
                .map(List::of)
                .orElse(sightings);
        if (next == null
                && witnesses.stream()
                        .anyMatch(seen -> seen.run().isLive() && !seen.record().hasEndMillis())) {
            return null;
        }
        long endMillis = witnesses.stream()
                .mapToLong(seen -> seen.record().hasEndMillis()
                        ? seen.run().startMillis() + seen.record().getEndMillis()
                        : seen.run().lastSeenMillis())
                .max()
                .orElseThrow();
        return Math.max(startMillis(), next == null ? endMillis : Math.min(endMillis, next.startMillis()));
    }

    boolean hasCommitted() {
        return sightings.stream().anyMatch(seen -> seen.record().hasFirstCommitMillis());
    }

    Long writeWaitMillis(Leadership earlier) {
        return waitMillis(earlier, record -> record.hasFirstCommitMillis() ? record.getFirstCommitMillis() : null);
    }

    /** Returns how long reads were unavailable: until the first leader lease or, without a lease, the first commit. */
    Long readWaitMillis(Leadership earlier) {
        Long leaseMillis =
                waitMillis(earlier, record -> record.hasFirstLeaseMillis() ? record.getFirstLeaseMillis() : null);
        return leaseMillis != null || own().isEmpty() ? leaseMillis : writeWaitMillis(earlier);
    }

    /**
     * Returns the time from the earlier leader's end until service resumed. Each member measures it on its own clock;
     * the minimum is used, because a member may have been cut off for longer.
     */
    private Long waitMillis(Leadership earlier, Function<TermRecord, Long> resumedMillis) {
        Long shortest = null;
        for (Sighting after : sightings) {
            for (Sighting before : earlier.sightings) {
                Long resumed = resumedMillis.apply(after.record());
                if (resumed != null
                        && before.record().hasEndMillis()
                        && before.run().isSameAs(after.run())) {
                    long millis = resumed - before.record().getEndMillis();
                    shortest = shortest == null ? millis : Math.min(shortest, millis);
                }
            }
        }
        return shortest;
    }

    Long oldLeaseWaitMillis() {
        return own().map(Sighting::record)
                .filter(own -> own.getWaitedForOldLease() && own.hasFirstCommitMillis())
                .map(own -> own.getFirstCommitMillis() - own.getStartMillis())
                .orElse(null);
    }

    private String unreached() {
        return sightings.stream()
                .flatMap(seen -> seen.record().getUnreachedList().stream())
                .map(id -> "node " + id)
                .collect(Collectors.joining(" and "));
    }

    Reason whyItEnded() {
        End end = sightings.stream()
                .map(seen -> seen.record().getEnd())
                .filter(each -> each != End.END_UNKNOWN && each != End.UNRECOGNIZED)
                .min(Comparator.naturalOrder())
                .orElse(End.END_UNKNOWN);
        // A stopped leader's own record is lost, so use the records of all members.
        boolean hasStopped = sightings.stream().anyMatch(seen -> seen.record().getStopped());
        String node = "Node " + leader();
        Reason shutdown = new Reason("shutdown", node + " gave up leadership and stopped.");
        return switch (end) {
            case END_TRANSFER -> new Reason("transfer", node + " handed over leadership on request.");
            case END_PLACEMENT ->
                new Reason(
                        "placement",
                        node + " handed over leadership to a node that is preferred or closer to the clients.");
            case END_CUT_LINK ->
                new Reason(
                        "cut_link", node + " handed over leadership, because it could not reach " + unreached() + ".");
            case END_BAD_LINKS ->
                new Reason("bad_links", node + " gave up leadership, because its links lost or delayed packets.");
            case END_SLOW_DISK -> new Reason("slow_disk", node + " gave up leadership, because its disk was slow.");
            case END_SHUTDOWN -> shutdown;
            case END_REMOVAL -> new Reason("removal", node + " handed over leadership, because it was being removed.");
            case END_STALLED -> new Reason("stalled", node + " stepped down, because it could not commit writes.");
            case END_PAUSED ->
                new Reason("timeout", node + " sent no heartbeats, because its process or machine was paused.");
            case END_LOST_MAJORITY ->
                new Reason("lost_majority", node + " lost contact with the majority and could not renew its lease.");
            case END_HANDED_OVER -> hasStopped ? shutdown : new Reason("transfer", node + " handed over leadership.");
            case END_CONNECTION_LOST ->
                new Reason(
                        "connection_lost",
                        "The connection to node " + leader() + " closed, so it has probably crashed or was killed.");
            case END_RELEASED ->
                hasStopped ? shutdown : new Reason("unknown", node + " gave up leadership or restarted.");
            case END_TIMEOUT -> new Reason("timeout", "The heartbeats of node " + leader() + " stopped arriving.");
            case END_UNKNOWN, UNRECOGNIZED ->
                new Reason("unknown", node + " was replaced, and no member has recorded why.");
        };
    }
}
