package io.tenure.gateway;

import io.tenure.protocol.proto.ClientRequest;

/**
 * A request about members, users or consistency, on its way to the Raft agent.
 *
 * @param usersVersion the version of the user table that authorized the request
 */
public record AdminCall(long ticket, ClientRequest request, long usersVersion) {}
