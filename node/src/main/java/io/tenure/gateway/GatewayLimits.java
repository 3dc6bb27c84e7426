package io.tenure.gateway;

/**
 * The limits of the {@link ClientGateway}.
 *
 * @param ticketsMax the requests in flight in the node; further ones get BUSY
 * @param ticketsPerClientMax the requests in flight on one connection; at this limit, reading pauses
 * @param sessionWindow how many request numbers of a session may be in flight, as reported to clients
 */
public record GatewayLimits(
        int keyBytesMax, int valueBytesMax, int ticketsMax, int ticketsPerClientMax, int sessionWindow) {
    public GatewayLimits {
        if (keyBytesMax < 1 || valueBytesMax < 1 || ticketsMax < 1 || ticketsPerClientMax < 1 || sessionWindow < 1) {
            throw new IllegalArgumentException("limits must be at least 1");
        }
    }
}
