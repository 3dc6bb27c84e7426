package io.tenure.bench.measure.geo.network;

import io.tenure.bench.harness.process.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Measures the round-trip times of an emulated network by echoing single bytes between all pairs of regions. */
public final class EchoTrips {
    /** The first samples are discarded, because they include the connection setup. */
    private static final int LEFT_OUT = 3;
    /** These round trips within one region get the relay's code compiled first. */
    private static final int WARMUP_SAMPLES = 1_000;

    private static final Duration BETWEEN = Duration.ofMillis(5);
    private static final int TIMEOUT_MILLIS = 20_000;

    private EchoTrips() {}

    /**
     * Measures all routes from clients to nodes concurrently.
     *
     * @param samples the number of round trips per route
     * @param quantile the sample to report: 0 is the shortest, and 0.5 the median
     */
    public static RttTable measure(Wan wan, int samples, double quantile) throws IOException, InterruptedException {
        List<String> regions = wan.matrix().regions();
        ExecutorService threads = Executors.newCachedThreadPool(EchoTrips::daemon);
        try (ServerSocket echo =
                new ServerSocket(0, regions.size() * regions.size(), InetAddress.getLoopbackAddress())) {
            threads.execute(() -> serve(echo, threads));
            Map<Matrix.Route, Future<Double>> measuring = new HashMap<>();
            int neighbour = wan.openForClients(regions.get(0), regions.get(0), echo.getLocalPort());
            millis(neighbour, WARMUP_SAMPLES, Duration.ZERO, quantile);
            for (String from : regions) {
                for (String to : regions) {
                    int port = wan.openForClients(from, to, echo.getLocalPort());
                    Callable<Double> route = () -> millis(port, samples, BETWEEN, quantile);
                    measuring.put(new Matrix.Route(from, to), threads.submit(route));
                }
            }
            Map<Matrix.Route, Double> millis = new HashMap<>();
            for (Map.Entry<Matrix.Route, Future<Double>> each : measuring.entrySet()) {
                millis.put(each.getKey(), each.getValue().get());
            }
            return RttTable.of(regions, (from, to) -> millis.get(new Matrix.Route(from, to)));
        } catch (ExecutionException e) {
            throw new IOException(
                    "the network can't be measured: " + e.getCause().getMessage(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Thread daemon(Runnable work) {
        Thread thread = new Thread(work, "echo");
        thread.setDaemon(true);
        return thread;
    }

    private static double millis(int port, int samples, Duration between, double quantile)
            throws IOException, InterruptedException {
        List<Long> nanos = new ArrayList<>();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (int i = 0; i < LEFT_OUT + samples; i++) {
                long sent = System.nanoTime();
                socket.getOutputStream().write(i);
                if (socket.getInputStream().read() < 0) {
                    throw new IOException("a connection was closed");
                }
                nanos.add(System.nanoTime() - sent);
                Await.pause(between);
            }
        }
        long[] sorted = nanos.stream().skip(LEFT_OUT).mapToLong(each -> each).toArray();
        Arrays.sort(sorted);
        return Math.round(sorted[(int) (sorted.length * quantile)] / 1e3) / 1e3;
    }

    private static void serve(ServerSocket echo, ExecutorService threads) {
        while (!echo.isClosed()) {
            try {
                Socket caller = echo.accept();
                threads.execute(() -> respond(caller));
            } catch (IOException e) {
                if (!echo.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private static void respond(Socket caller) {
        try (caller) {
            caller.setTcpNoDelay(true);
            InputStream in = caller.getInputStream();
            OutputStream out = caller.getOutputStream();
            for (int read = in.read(); read >= 0; read = in.read()) {
                out.write(read);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
