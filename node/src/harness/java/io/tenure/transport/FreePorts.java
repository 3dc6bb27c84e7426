package io.tenure.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports that nobody listens on. They lie below those that systems hand out to outgoing connections: a port of a node
 * that is down for a while must still be free when it comes back, and who connects to it meanwhile must not by chance
 * be given that very port, and so be connected to itself. Tests run side by side, in one process and in several, and a port
 * is free while its node is down: so each is given once, for as long as the process lives that got it. The system
 * properties {@code tenure.ports.first} and {@code tenure.ports.last} narrow the range.
 */
public final class FreePorts {
    private static final int FIRST = Integer.getInteger("tenure.ports.first", 10_000);
    private static final int LAST = Integer.getInteger("tenure.ports.last", 31_999);
    private static final int ATTEMPTS_MAX = 1_000;

    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    /** A byte of it is locked for each port that some process has been given. */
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

    /** So many different ports, free at the moment. */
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

    /** A number to which each of these can be added for a free port. */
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
        return GIVEN.add(port) && CLAIMS.tryLock(port, 1, false) != null && isFree(port);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false; // taken: what was asked for
        }
    }
}
