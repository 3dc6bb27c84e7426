package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.HostPort;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.Publication;
import io.tenure.raft.Message;
import io.tenure.transport.Await;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CapabilitiesTest {

    @Test
    void aPeerThatAnnouncesNoCapabilitiesIsAssumedToSupportTheFirstTwelveMessageTypes() {
        assertThat(Capabilities.of(HelloReply.getDefaultInstance()).messages()).isEqualTo((1 << 13) - 2);
        assertThat(Capabilities.OWN.messages() & Capabilities.BASELINE.messages())
                .isEqualTo(Capabilities.BASELINE.messages());
    }

    @Test
    void aPeerIsSentOnlyTheMessageTypesThatItAnnounced() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PeerNode node = new PeerNode(
                        PeerNode.identity(1),
                        new TreeMap<>(Map.of(2, new HostPort("127.0.0.1", server.getLocalPort()))),
                        PeerNode.ANY_PORT,
                        PeerLinkLimits.of(64 << 20))) {
            server.setSoTimeout(Await.TIMEOUT_MILLIS);
            node.links.open();
            try (Socket socket = server.accept()) {
                socket.setSoTimeout(Await.TIMEOUT_MILLIS);
                DataInputStream in = new DataInputStream(socket.getInputStream());
                in.skipNBytes(in.readInt());
                HelloReply hello = HelloReply.newBuilder()
                        .setAccepted(true)
                        .setProtocolVersion(ProtocolVersion.CURRENT)
                        .setClusterId("test")
                        .setNodeId(2)
                        .setPeerMessages(1L << PeerFrame.READ_INDEX_REPLY_FIELD_NUMBER)
                        .build();
                new DataOutputStream(socket.getOutputStream()).writeInt(hello.getSerializedSize());
                hello.writeTo(socket.getOutputStream());
                Await.until("the link", () -> node.links.isUp(2));

                node.loop
                        .submit(() -> node.links.publications().send(Publication.getDefaultInstance()))
                        .syncUninterruptibly();
                // Wait for earlier timers to fire, so that a wrongly queued pub/sub message would be sent before the
                // messages below.
                node.loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).syncUninterruptibly();
                node.links.send(2, new Message.ReadIndex(3, 1));
                node.links.send(2, new Message.ReadIndexReply(3, 1, 7));
                node.links.flush();

                assertThat(PeerFrame.parseFrom(in.readNBytes(in.readInt())).getMessageCase())
                        .isEqualTo(PeerFrame.MessageCase.READ_INDEX_REPLY);
            }
        }
    }
}
