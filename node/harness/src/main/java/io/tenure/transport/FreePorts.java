package io.tenure.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports below the ephemeral range. An ephemeral port could be given to an outgoing connection while its node
 * is down, which would block the restart or connect a client to itself.
 *
 * <p>Tests run in parallel, also across processes, so each port stays reserved until the process that got it exits. The
 * system properties {@code tenure.ports.first} and {@code tenure.ports.last} narrow the range.
 */
public final class FreePorts {
    private static final int FIRST = Integer.getInteger("tenure.ports.first", 10_000);
    private static final int LAST = Integer.getInteger("tenure.ports.last", 31_999);
    private static final int ATTEMPTS_MAX = 1_000;

    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    /** A process reserves a port by locking the byte at that offset in this shared file. */
    private static final FileChannel CLAIMS = openClaims();

    private FreePorts() {}

    private static FileChannel openClaims() {
        Path file = Path.of(System.getProperty("java.io.tmpdir"), "tenure-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reserves and returns {@code count} ports that are currently free. */
    public static List<Integer> find(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int attempt = 0; attempt < ATTEMPTS_MAX && ports.size() < count; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, LAST + 1);
            if (claim(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException("no " + count + " free ports from " + FIRST + " to " + LAST);
        }
        return ports;
    }

    /** Returns a base port such that the ports at all these offsets from it are free, and reserves them. */
    public static int findBase(List<Integer> offsets) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int base = ThreadLocalRandom.current().nextInt(FIRST, LAST + 1 - Collections.max(offsets));
            int claimed = 0;
            while (claimed < offsets.size() && claim(base + offsets.get(claimed))) {
                claimed++;
            }
            if (claimed == offsets.size()) {
                return base;
            }
        }
        throw new IOException("no free ports at " + offsets + " above any from " + FIRST + " to " + LAST);
    }

    private static boolean claim(int port) throws IOException {
        try {
            return GIVEN.add(port) && CLAIMS.tryLock(port, 1, false) != null && isFree(port);
        } catch (OverlappingFileLockException e) {
            return false; // Each mutant loads its own copy of this class into the same process.
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false; // The port is in use.
        }
    }
}
