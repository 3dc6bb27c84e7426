package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds out with which C library this process runs. */
public final class CLibrary {
    private CLibrary() {}

    /** Returns whether it is musl, as on Alpine Linux. It blocks on I/O. */
    public static boolean isMusl() {
        try {
            return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
                    .contains("/ld-musl-");
        } catch (IOException e) {
            return false; // Only Linux has this file, and only Linux has musl.
        }
    }
}
