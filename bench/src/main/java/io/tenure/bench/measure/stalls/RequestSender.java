package io.tenure.bench.measure.stalls;

import java.io.Closeable;
import java.io.IOException;

/** One connection that repeats one request. It is used by one thread, and closed by any. */
interface RequestSender extends Closeable {
    /** Sends the request and reads the whole response. Returns false if the node refused it. */
    boolean call() throws IOException;

    /** The ports of one node, on this machine. */
    record Ports(int client, int redis, int http, int etcd) {}

    /** Opens the connection with this number. */
    interface Source {
        RequestSender open(Ports node, int number) throws IOException;
    }
}
