package io.tenure.api.redis.script.lua;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The private directory in which a worker unpacks the native library. LuaJava tries the temporary, the home and the
 * working directory, under predictable names, so this one is all three. The worker deletes it once the library is
 * loaded, and the node does if the worker is killed before that.
 */
final class WorkerDirectory {
    private WorkerDirectory() {}

    static Path createIn(String parent) throws IOException {
        try {
            return Files.createTempDirectory(Path.of(parent), "tenure-lua-").toAbsolutePath();
        } catch (IOException e) {
            throw new IOException("cannot create a directory there: " + e, e);
        }
    }

    /** Deletes the file or directory, and returns whether it is gone. */
    static boolean delete(File file) {
        File[] children = file.listFiles();
        for (int i = 0; children != null && i < children.length; i++) {
            delete(children[i]);
        }
        return file.delete() || !file.exists();
    }
}
