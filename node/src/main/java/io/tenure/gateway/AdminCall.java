package io.tenure.gateway;

import io.tenure.protocol.proto.ClientRequest;

/**
 * A request to list or change the members or the users, or for a consistency check, on its way to the Raft agent.
 *
 * @param usersVersion the version of the users that has admitted it
 */
public record AdminCall(long ticket, ClientRequest request, long usersVersion) {}
