package io.tenure.bench.measure.jmh;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures what no commit can avoid, without any code of Tenure: an fsync, and a round trip over loopback. */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class BareIoBenchmark extends Forked {
    /** The directory in which the file is created. */
    @Param(ScratchDirectory.DEFAULT)
    public String folder;

    @Param("100")
    public int valueBytes;

    private byte[] value;
    private ScratchDirectory scratch;
    private FileChannel file;
    private Socket client;
    private Socket server;
    private FutureTask<Long> echo;

    @Setup
    public void setUp() throws IOException {
        value = new byte[valueBytes];
        scratch = new ScratchDirectory(folder);
        file = FileChannel.open(scratch.path().resolve("log"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            client = new Socket(port.getInetAddress(), port.getLocalPort());
            server = port.accept();
        }
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        echo = new FutureTask<>(() -> server.getInputStream().transferTo(server.getOutputStream()));
        new Thread(echo, "echo").start();
    }

    @TearDown
    public void tearDown() throws IOException, InterruptedException, ExecutionException {
        client.close();
        echo.get();
        server.close();
        file.close();
        scratch.close();
    }

    /** Appends a value to a file, and syncs it. */
    @Benchmark
    public void fsync() throws IOException {
        file.write(ByteBuffer.wrap(value));
        file.force(false);
    }

    /** Sends a value to another thread over TCP, and waits until it is back. */
    @Benchmark
    public int roundTrip() throws IOException {
        client.getOutputStream().write(value);
        return client.getInputStream().readNBytes(value, 0, value.length);
    }
}
