package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Measures the memory that a node uses. */
public final class Footprint {
    private static final long KIB = 1024;

    private Footprint() {}

    public static long residentBytes(long pid) throws IOException, InterruptedException {
        Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", Long.toString(pid)).start();
        String answer = new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (ps.waitFor() != 0) {
            throw new IOException("ps knows no process " + pid);
        }
        return Long.parseLong(answer) * KIB;
    }
}
