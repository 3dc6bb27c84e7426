package io.tenure.model.request;

/** What the clock of a request's sender says about a pause of this node's machine (docs/internals/lease.md, 17). */
public enum SecondClock {
    /** The leader's lease was valid when the request was sent, so it may serve the request. */
    VOUCHES,
    /** Nothing is known. The leader asks a majority, and a follower uses its read lease or asks the leader. */
    IS_ABSENT,
    /** This machine seems to have paused. No lease may serve the request, not even that of another node. */
    OBJECTS
}
