package io.tenure.server;

/** A consistency check has shown that a majority of the members has other data than this node. */
final class OutvotedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    OutvotedException(long index) {
        super("the data of this node differed from that of a majority at index " + index);
    }
}
