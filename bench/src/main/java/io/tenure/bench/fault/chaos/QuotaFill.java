package io.tenure.bench.fault.chaos;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** Uses up a node's disk quota ({@code limits.dataBytesMax}) with a sparse file. This needs no privileges. */
final class QuotaFill implements NodeDisk {
    static final long BYTES_MAX = 1L << 30;

    private final Path folder;
    private final Path ballast;

    QuotaFill(Path folder) {
        this.folder = folder;
        this.ballast = folder.resolve("ballast");
    }

    @Override
    public void fill(int blocksLeft) throws IOException {
        free();
        // History files are not counted, because the node deletes them when the quota is used up.
        File[] files = folder.toFile().listFiles(File::isFile);
        if (files == null) {
            throw new IOException(folder + " can't be listed");
        }
        long size = BYTES_MAX - blocksLeft * BLOCK_BYTES;
        for (File file : files) {
            size -= file.length();
        }
        try (RandomAccessFile file = new RandomAccessFile(ballast.toFile(), "rw")) {
            file.setLength(size);
        }
    }

    @Override
    public void free() throws IOException {
        Files.deleteIfExists(ballast);
    }
}
