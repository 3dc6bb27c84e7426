package io.tenure.peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * The replicated map. A request is an eight-byte ID and a {@link MapRequest}. A response is the same ID and the result.
 */
final class MapService implements ClusteredService {
    private final Map<String, String> map = new HashMap<>();
    private final ExpandableArrayBuffer response = new ExpandableArrayBuffer();
    private IdleStrategy idle;

    @Override
    public void onStart(Cluster cluster, Image snapshot) {
        idle = cluster.idleStrategy();
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        byte[] request = new byte[length - Long.BYTES];
        buffer.getBytes(offset + Long.BYTES, request);
        byte[] result = MapRequest.decode(ByteBuffer.wrap(request)).applyTo(map);
        if (session == null) {
            return;
        }
        response.putLong(0, buffer.getLong(offset));
        response.putBytes(Long.BYTES, result);
        send(session, Long.BYTES + result.length);
    }

    /** Sends the response. It retries under backpressure, but gives up if the client has disconnected. */
    private void send(ClientSession session, int length) {
        idle.reset();
        while (true) {
            long sent = session.offer(response, 0, length);
            if (sent != Publication.BACK_PRESSURED && sent != Publication.ADMIN_ACTION) {
                return;
            }
            idle.idle();
        }
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {}

    @Override
    public void onRoleChange(Cluster.Role role) {}

    @Override
    public void onTerminate(Cluster cluster) {}
}
