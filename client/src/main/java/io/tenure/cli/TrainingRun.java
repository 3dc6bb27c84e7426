package io.tenure.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.terminal.Startup;
import io.tenure.command.CommandProcess;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NamedNumber;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.Timing;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Runs the common commands once, so that the launcher {@code bin/kv} can record which classes belong in its class data
 * archive. The commands connect to a responder inside this process, never to a cluster. The exit code is 0 if all of
 * them succeeded.
 */
final class TrainingRun {
    private static final List<String> COMMANDS =
            List.of("get key", "set key value", "status", "get key -o json", "scan", "health", "--help");

    private static final int BYTES_MAX = 4_096;

    private final ServerSocket server;

    private TrainingRun(ServerSocket server) {
        this.server = server;
    }

    /**
     * Runs the commands.
     *
     * @param args ignored
     */
    public static void main(String[] args) throws IOException {
        Startup.configureLibraries();
        int code = ExitCode.DONE;
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            TrainingRun run = new TrainingRun(server);
            startDaemon(run::accept);
            for (String command : COMMANDS) {
                code = Math.max(code, run.execute(command));
            }
            System.exit(code);
        }
    }

    private int execute(String command) {
        String cluster = command.startsWith("--") ? "" : " --timeout 30s --cluster " + address();
        return CommandProcess.run(
                "kv",
                ExitCode.REFUSED,
                (command + cluster).split(" ", -1),
                (out, err, words) -> Kv.run(InputStream.nullInputStream(), out, err, words));
    }

    private String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "kv-training");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                startDaemon(() -> serve(socket));
            }
        } catch (IOException e) {
            System.err.println("the responder accepts no more connections: " + e);
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            OutputStream out = socket.getOutputStream();
            Hello hello = Hello.parseFrom(readFrame(in));
            writeFrame(
                    out,
                    HelloReply.newBuilder()
                            .setAccepted(true)
                            .setProtocolVersion(hello.getProtocolVersion())
                            .setClusterId("training")
                            .setKeyBytesMax(BYTES_MAX)
                            .setValueBytesMax(BYTES_MAX)
                            .build());
            while (true) {
                writeFrame(out, reply(ClientRequest.parseFrom(readFrame(in))));
            }
        } catch (IOException e) {
            System.err.println("a connection to the responder ended: " + e);
        }
    }

    private ClientReply reply(ClientRequest request) {
        ClientReply.Builder reply = ClientReply.newBuilder()
                .setId(request.getId())
                .setOutcome(Outcome.DONE)
                .setIndex(1);
        switch (request.getOperationCase()) {
            case GET -> reply.setFound(true).setValue(ByteString.copyFromUtf8("value"));
            case SCAN -> reply.setScan(ScanReply.getDefaultInstance());
            case OPEN_SESSION ->
                reply.setSession(SessionOpened.newBuilder().setSession(1).setWindow(COMMANDS.size()));
            case STATUS ->
                reply.setStatus(NodeStatus.newBuilder()
                        .setClusterId("training")
                        .setRole("LEADER")
                        .setTiming(Timing.getDefaultInstance())
                        .addNumbers(NamedNumber.newBuilder()
                                .setName(NamedNumbers.FORMAT)
                                .setValue(1))
                        .addMembers(Member.newBuilder().setClientAddress(address())));
            default -> {}
        }
        return reply.build();
    }

    private static byte[] readFrame(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > BYTES_MAX) {
            throw new IOException("a frame of " + length + " bytes is not from this training run");
        }
        return in.readNBytes(length);
    }

    private static void writeFrame(OutputStream out, MessageLite message) throws IOException {
        byte[] bytes = message.toByteArray();
        out.write(ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array());
    }
}
