package io.tenure.api.etcd.json;

/** Carries the response to one request, in either version of HTTP. Confined to the port's loop. */
public interface HttpResponder {
    String JSON = "application/json";

    boolean isWritable();

    /** Passes on the input that has waited, in a later task. */
    void proceedLater();

    /** Writes the status and the whole body. */
    void writeWhole(int status, String type, CharSequence body);

    /** Writes a piece of a JSON body. Only the status of the first piece counts. */
    void writePiece(int status, CharSequence json);

    /** Ends the response after all that was written. */
    void finish();

    /** Ends the response at once, so that the client sees that it is incomplete. */
    void breakOff();

    /** Ends the response with an error, after which the client should use another node. */
    void sendAway(int status, CharSequence json, String why);
}
