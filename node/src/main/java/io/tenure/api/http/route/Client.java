package io.tenure.api.http.route;

import io.netty.channel.Channel;
import io.tenure.api.http.connection.ConnectionMemory;
import io.tenure.api.http.connection.ResponseWriter;

/**
 * The parts of a connection that a route needs to serve one request; {@code calls} has its caller. Confined to the HTTP
 * thread.
 */
public record Client(Channel channel, ConnectionMemory memory, NodeCalls calls, ResponseWriter writer) {}
