package io.tenure.transport;

import io.netty.channel.epoll.Epoll;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads Netty's library for epoll from a given directory, as the temporary one may be read-only or mounted with
 * {@code noexec}. Thread-safe.
 */
public final class NativeTransport {
    private static final Logger LOGGER = LoggerFactory.getLogger(NativeTransport.class);

    /**
     * The system property for the directory into which Netty unpacks the library, which it deletes once it is loaded.
     */
    private static final String DIRECTORY_PROPERTY = "io.netty.native.workdir";

    private NativeTransport() {}

    /**
     * Call it before the process opens its first {@link Network}, because Netty tries only once. It warns if that fails
     * on Linux.
     */
    public static void load(Optional<String> directory) {
        if (!System.getProperty("os.name").equals("Linux")) {
            return;
        }
        if (System.getProperty(DIRECTORY_PROPERTY) == null) {
            directory.ifPresent(found -> System.setProperty(DIRECTORY_PROPERTY, found));
        }
        if (!Epoll.isAvailable()) {
            LOGGER.warn(
                    "cannot load the library for epoll, so this node uses Java's own sockets, which notice a cut link later: {}."
                            + " To load it, name a writable directory without noexec in -D{}",
                    Epoll.unavailabilityCause().toString(),
                    DIRECTORY_PROPERTY);
        }
    }
}
