package io.tenure.model;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What network and core tell each other about where leadership belongs.
 *
 * @param clients from the network: where the clients are that this node has served as leader
 * @param placement from the core; null while this node does not lead
 */
public record PlacementBoard(AtomicReference<List<ClientGroup>> clients, AtomicReference<Placement> placement) {
    /** Nothing is told yet. */
    public PlacementBoard() {
        this(new AtomicReference<>(List.of()), new AtomicReference<>());
    }
}
