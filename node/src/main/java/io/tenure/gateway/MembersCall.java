package io.tenure.gateway;

import io.tenure.protocol.proto.MembersRequest;

/** A client's request to list or change the members, on its way to the Raft agent. */
public record MembersCall(long ticket, MembersRequest request) {}
