package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The memory that this process occupies. Linux reports it in a file that touches no disk. */
public final class ResidentMemory {
    private static final Pattern LINE = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    private ResidentMemory() {}

    /** On other systems, it returns the size of the heap, which is the nearest figure. */
    public static long bytes() {
        long heapBytes = Runtime.getRuntime().totalMemory();
        try {
            Matcher found = LINE.matcher(Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
            return found.find() ? Long.parseLong(found.group(1)) << 10 : heapBytes;
        } catch (IOException e) {
            return heapBytes;
        }
    }
}
