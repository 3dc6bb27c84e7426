package io.tenure.gateway;

import io.tenure.protocol.proto.HistoryRequest;

/** A validated and authorized read of the past, on its way to the history stage. */
public record HistoryCall(long ticket, HistoryRequest request) {}
