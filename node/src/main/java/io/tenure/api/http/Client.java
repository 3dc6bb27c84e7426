package io.tenure.api.http;

import io.netty.channel.Channel;

/** The parts of a connection that a route needs to serve one request; {@code calls} has its caller. Confined to the HTTP thread. */
record Client(Channel channel, ConnectionMemory memory, NodeCalls calls, ResponseWriter writer) {}
