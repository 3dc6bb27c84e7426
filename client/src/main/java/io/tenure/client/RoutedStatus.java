package io.tenure.client;

import java.util.Map;
import java.util.Optional;

/**
 * A status, and how the client has reached each of its nodes. It is immutable, and not part of the API.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag that hides a class from the Javadoc.
public final class RoutedStatus {
    private final ClusterStatus status;
    private final Map<Integer, Route> routesById;

    /**
     * How a client reaches a node, and recognizes it.
     *
     * @param clientAddress the {@code host:port} that the node advertises, or the contacted one if that is unknown
     * @param incarnation the ID of its data directory, or 0 if no node has reported it
     * @param entrance the {@code host:port} of the node whose tunnel carried the report, or empty if there was none
     */
    public record Route(String clientAddress, long incarnation, Optional<String> entrance) {}

    RoutedStatus(ClusterStatus status, Map<Integer, Route> routesById) {
        this.status = status;
        this.routesById = Map.copyOf(routesById);
    }

    /** Returns what the nodes have reported. */
    public ClusterStatus status() {
        return status;
    }

    /** Returns the route to a node of this status. If several clusters responded, it has only the contacted address. */
    public Route routeTo(ClusterStatus.Node node) {
        Route route = node.id().isPresent() ? routesById.get(node.id().getAsInt()) : null;
        return route == null ? new Route(node.address(), 0, Optional.empty()) : route;
    }
}
