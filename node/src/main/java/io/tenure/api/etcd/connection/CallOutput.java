package io.tenure.api.etcd.connection;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.StatusCode;

/** Writes the responses and the end of one call. Its methods are those of {@link Call}. Confined to the port's loop. */
public interface CallOutput {
    void send(Message response);

    void sendHead(Message head, long totalBytes);

    void sendPart(Message part, boolean isLast);

    void end(StatusCode code, String message);

    /**
     * Ends the call at once. If the error would wait behind responses that the client does not read, it is left out.
     */
    void abort(StatusCode code, String message);

    void sendAway(String why);
}
