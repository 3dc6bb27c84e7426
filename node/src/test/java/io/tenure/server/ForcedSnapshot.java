package io.tenure.server;

import io.tenure.cli.common.AcknowledgedIndex;
import io.tenure.client.TenureClient;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Makes a node write a snapshot, by asking it for a backup while another has its only image. */
public final class ForcedSnapshot {
    private ForcedSnapshot() {}

    /** Returns once the node at the client's address with this number has a snapshot of all acknowledged writes. */
    public static void write(TenureClient client, int node) throws IOException {
        BackupRequest.Builder begin = BackupRequest.newBuilder()
                .setLeastIndex(AcknowledgedIndex.read(client).orElseThrow());
        try (BlockingLink link = new BlockingLink(client.options().timeout(), Dialer.PLAINTEXT)) {
            link.connect(HostPort.parse(client.options().addresses().get(node)));
            long[] downloads = new long[2];
            Await.until("a backup has begun", () -> (downloads[0] = call(link, begin)) != 0);
            Await.until("the snapshot is written", () -> (downloads[1] = call(link, begin)) != 0);
            for (long download : downloads) {
                call(link, BackupRequest.newBuilder().setDownload(download).setOffset(Long.MAX_VALUE)); // This ends it.
            }
        }
    }

    private static long call(BlockingLink link, BackupRequest.Builder request) {
        try {
            return link.call(ClientRequest.newBuilder().setBackup(request))
                    .getBackup()
                    .getDownload();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
