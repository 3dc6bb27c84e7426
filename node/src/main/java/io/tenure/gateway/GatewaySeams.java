package io.tenure.gateway;

import io.tenure.model.CommitTimes;
import io.tenure.model.HistoryFeed;
import io.tenure.model.NodeStatus;
import io.tenure.model.PlacementBoard;
import io.tenure.model.Response;
import io.tenure.model.StoreReader;
import io.tenure.raft.Freshness;
import io.tenure.raft.Input;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Wakeable;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What connects the {@link ClientGateway} to the rest of its node.
 *
 * @param ring where requests go that the core decides
 * @param coreBell wakes whoever empties {@code ring}
 * @param transfers takes requests to transfer leadership to the core, past the ring: false if there is no room
 * @param replies answers to tickets, for the gateway to take
 * @param status as last published; null before the first time
 * @param freshness how new the data are, as last published; null if that is not known
 * @param clockDriftMax how far the clock's rate may be off, as a fraction
 * @param board what is to be told of where clients are, and where leadership belongs
 * @param refusal why a peer does not let this node in; empty if none says so
 * @param numbers what status answers tell besides, by name; read on the gateway's thread
 * @param history committed entries, for watches
 * @param commitTimes how some writes have fared in the core, each told before it is answered
 */
public record GatewaySeams(
        ClientRing ring,
        Wakeable coreBell,
        Predicate<Input.Transfer> transfers,
        Inbox<Response> replies,
        Supplier<NodeStatus> status,
        Supplier<Freshness> freshness,
        double clockDriftMax,
        StoreReader store,
        Clock clock,
        PlacementBoard board,
        Supplier<String> refusal,
        Map<String, LongSupplier> numbers,
        HistoryFeed history,
        Inbox<CommitTimes> commitTimes) {}
