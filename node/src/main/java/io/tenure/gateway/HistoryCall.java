package io.tenure.gateway;

import io.tenure.protocol.proto.HistoryRequest;
import java.util.function.IntFunction;

/**
 * A validated and authorized history request, on its way to the history stage.
 *
 * @param userNames returns the name of the user with a number, or an empty string; null if the caller may not see users
 */
public record HistoryCall(long ticket, HistoryRequest request, IntFunction<String> userNames) {}
