package io.tenure.transport.peer;

import io.tenure.cluster.RepairMessage;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.SessionTag;
import io.tenure.transport.Await;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A peer of an older version, on a real socket. It must receive every message in its own storage format, and none in a
 * newer one.
 */
public final class OldPeer {
    private static final EntryId LAST = new EntryId(9, 3);

    private OldPeer() {}

    /** Returns a description of the violation, or null if there was none. */
    static String run(int format) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PeerNode one = new PeerNode(
                        PeerNode.identity(1),
                        new TreeMap<>(Map.of(2, new HostPort("127.0.0.1", server.getLocalPort()))),
                        PeerNode.ANY_PORT,
                        PeerLinkLimits.of(64 << 20))) {
            server.setSoTimeout(Await.TIMEOUT_MILLIS);
            one.links.open();
            try (Socket socket = server.accept()) {
                socket.setSoTimeout(Await.TIMEOUT_MILLIS);
                return listen(
                        format,
                        one,
                        new DataInputStream(socket.getInputStream()),
                        new DataOutputStream(socket.getOutputStream()));
            }
        }
    }

    private static String listen(int format, PeerNode one, DataInputStream in, DataOutputStream out)
            throws IOException {
        in.skipNBytes(in.readInt());
        HelloReply hello = HelloReply.newBuilder()
                .setAccepted(true)
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId("test")
                .setNodeId(2)
                .setFormatRead(format == Format.FIRST ? 0 : format)
                .build();
        out.writeInt(hello.getSerializedSize());
        hello.writeTo(out);
        Await.until("the link", () -> one.links.isUp(2));
        List<PeerMessage> old =
                carrying(format, line("SET a 1 3", 7), line("SET a 1 3", Entry.NO_SESSION), LineEncoder.noOp(3));
        List<PeerMessage> tooNew = format > Format.FIRST
                ? carrying(format + 1, LineEncoder.formatUpgrade(format + 1, 3))
                : carrying(
                        2,
                        LineEncoder.formatUpgrade(Format.SECOND, 3),
                        line("NO-OP 3", SessionTag.ofTransaction(7, false)),
                        line("DEL a 3", Entry.NO_SESSION),
                        line("SET a \\xff 3", Entry.NO_SESSION));
        tooNew.forEach(message -> one.links.send(2, message));
        old.forEach(message -> one.links.send(2, message));
        one.links.flush();
        for (PeerMessage expected : old) {
            PeerFrame frame = PeerFrame.parseFrom(in.readNBytes(in.readInt()));
            if (!frame.equals(new PeerCodec(1).encode(expected))) {
                return "the old peer received an unexpected " + frame.getMessageCase();
            }
        }
        return one.links.refusal().contains("node 2 runs a version")
                ? null
                : "the status does not report the old version";
    }

    /** Each of these entries, and a snapshot of that format, in every message that can carry them. */
    private static List<PeerMessage> carrying(int format, Entry... entries) {
        SnapshotChunk chunk = new SnapshotChunk(
                LAST, 100, 0, ("tenure-snapshot " + format + "\nlast").getBytes(StandardCharsets.US_ASCII));
        RepairMessage.Copy copy = new RepairMessage.Copy(false, false, 0);
        List<PeerMessage> messages = new ArrayList<>();
        messages.add(new Message.InstallSnapshot(3, chunk, 0, 0, 1));
        messages.add(new RepairMessage.Reply(3, 9, RepairMessage.Entries.NONE, chunk, copy));
        for (Entry entry : entries) {
            messages.add(new Message.AppendEntry(3, LAST, List.of(entry), 0, 0, 0, 1));
            messages.add(new RepairMessage.Reply(3, 9, new RepairMessage.Entries(9, 3, List.of(entry)), null, copy));
        }
        return messages;
    }

    private static Entry line(String text, long session) {
        byte[] bytes = (text + "\n").getBytes(StandardCharsets.US_ASCII);
        LineParser parser = new LineParser();
        parser.parse(bytes, 0, bytes.length);
        return parser.entry(session, session == Entry.NO_SESSION ? 0 : 1);
    }
}
