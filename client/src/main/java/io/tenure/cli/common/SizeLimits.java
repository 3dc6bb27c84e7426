package io.tenure.cli.common;

import io.tenure.client.ClientOptions;
import io.tenure.client.driver.CredentialFiles;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The largest key and value that a cluster accepts, in bytes. */
public record SizeLimits(int keyBytesMax, int valueBytesMax) {
    /**
     * Asks the first node that responds.
     *
     * @throws IOException if no node responds
     */
    public static SizeLimits of(ClientOptions cluster, Credentials credentials) throws IOException {
        Dialer dialer = CredentialFiles.dialerOf(credentials);
        List<String> failures = new ArrayList<>();
        for (String address : cluster.addresses()) {
            try (BlockingLink link = new BlockingLink(cluster.timeout(), dialer)) {
                HelloReply hello = link.connect(HostPort.parse(address));
                if (cluster.clusterId().isPresent()) {
                    ClusterIdentity.parse(cluster.clusterId().get()).require(hello);
                }
                return new SizeLimits(hello.getWrittenKeyBytesMax(), hello.getValueBytesMax());
            } catch (IOException e) {
                failures.add(address + ": " + e.getMessage());
            }
        }
        throw new IOException("no node responded; " + String.join("; ", failures));
    }

    public void check(Supplier<String> where, int keyBytes, long valueBytes) throws InvalidInputException {
        check(where, "key", keyBytes, keyBytesMax);
        check(where, "value", valueBytes, valueBytesMax);
    }

    private static void check(Supplier<String> where, String part, long bytes, int bytesMax)
            throws InvalidInputException {
        if (bytes > bytesMax) {
            throw new InvalidInputException(where.get() + ": the cluster rejects it: its " + part + " has " + bytes
                    + " bytes, and the setting limits." + part + "BytesMax of the nodes allows " + bytesMax);
        }
    }
}
