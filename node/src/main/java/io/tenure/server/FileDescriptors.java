package io.tenure.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.tenure.api.http.HttpPort;
import io.tenure.config.Settings;
import io.tenure.raft.Configuration;
import io.tenure.replica.backup.BackupStage;
import io.tenure.replica.history.HistoryStage;
import io.tenure.transport.IoThreads;
import io.tenure.transport.client.ClientServerLimits;
import io.tenure.transport.peer.PeerServer;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits client connections so that enough file descriptors remain for the node's files and peers. */
final class FileDescriptors {
    private static final Logger LOGGER = LoggerFactory.getLogger(FileDescriptors.class);

    /**
     * Files that a running node opens for a while: to roll the log, to write a snapshot, to read for peers, to scrub,
     * to free disk space.
     */
    private static final int FILES_MAX = 24 + BackupStage.DOWNLOADS_MAX + HistoryStage.OPEN_FILES_MAX;

    private FileDescriptors() {}

    /** Returns the connection limit of each listener. With {@code tells}, it warns if that is below the setting. */
    static int connectionsMax(Settings settings, boolean tells) {
        int wanted = settings.limits().connectionsMax();
        int listeners = settings.listeners();
        int members = Configuration.MEMBERS_MAX;
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        if (!(system instanceof UnixOperatingSystemMXBean unix)) {
            return wanted;
        }
        // Each further listener needs descriptors to refuse excess connections, and to forward requests to members.
        long taken = unix.getOpenFileDescriptorCount() + (listeners - 1L) * (ClientServerLimits.REFUSALS_MAX + members);
        taken += settings.http().bind().isPresent() ? HttpPort.SPARE_CONNECTIONS - ClientServerLimits.REFUSALS_MAX : 0;
        taken += settings.security().isPresent() ? PeerServer.TLS_HANDSHAKES_MAX : 0;
        taken += 2 * ClientServerLimits.RESERVE;
        // Add the descriptors of the I/O threads, which have not started yet.
        taken += (long) settings.ioThreads() * IoThreads.DESCRIPTORS_PER_THREAD;
        long withoutReserve = connectionsMax(wanted * listeners, members, unix.getMaxFileDescriptorCount(), taken);
        taken += ClientServerLimits.secondConnectionsMax(Math.toIntExact(withoutReserve / listeners));
        long most = Math.max(
                1, connectionsMax(wanted * listeners, members, unix.getMaxFileDescriptorCount(), taken) / listeners);
        if (most < wanted && tells) {
            LOGGER.warn(
                    "limits.connectionsMax is {}, but the limit on open files is {} (raise it with ulimit -n, or"
                            + " LimitNOFILE in the systemd unit), so the node accepts only {} client connections{}",
                    wanted,
                    unix.getMaxFileDescriptorCount(),
                    most,
                    listeners == 1 ? "" : " on each of its " + listeners + " listeners");
        }
        return Math.toIntExact(most);
    }

    /** Computes the limit from the descriptor counts. It is at least 1, so that an operator can always connect. */
    static long connectionsMax(int wanted, int members, long limit, long open) {
        int peers = PeerServer.openMax(members) + 2 * members;
        long left = limit - open - FILES_MAX - peers - ClientServerLimits.REFUSALS_MAX;
        return Math.max(1, Math.min(wanted, left));
    }
}
