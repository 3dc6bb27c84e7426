package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The operating system's messages for two errors. Java reports only localized text and no error number, so the messages
 * are learned from special files of Linux that always fail in that way.
 *
 * @param full the messages for a full disk
 * @param unreadable the messages for an unreadable block
 */
record SystemErrors(List<String> full, List<String> unreadable) {
    /** The English messages for ENOSPC and EDQUOT on Linux and macOS, and for ERROR_DISK_FULL on Windows. */
    private static final List<String> FULL =
            List.of("No space left on device", "uota exceeded", "not enough space on the disk");

    /** The English messages for EIO on Linux and macOS, and for ERROR_CRC on Windows. */
    private static final List<String> UNREADABLE = List.of("Input/output error", "cyclic redundancy check");

    private static final Path ALWAYS_FULL = Path.of("/dev/full");

    /** Reading this file at offset 0 always fails, because address 0 is never mapped. */
    private static final Path NEVER_READABLE = Path.of("/proc/self/mem");

    /** The English messages, and those of this process's locale. */
    static final SystemErrors OF_MACHINE = new SystemErrors(
            learn(FULL, ALWAYS_FULL, StandardOpenOption.WRITE, FileChannel::write),
            learn(UNREADABLE, NEVER_READABLE, StandardOpenOption.READ, FileChannel::read));

    /** Whether the error means an unreadable block. Errors for an interrupt or a closed file have no message. */
    boolean meansUnreadable(IOException error) {
        String message = error.getMessage();
        return message != null && unreadable.stream().anyMatch(message::contains);
    }

    private interface Attempt {
        int on(FileChannel file, ByteBuffer oneByte) throws IOException;
    }

    private static List<String> learn(List<String> known, Path file, StandardOpenOption option, Attempt attempt) {
        List<String> all = new ArrayList<>(known);
        try (FileChannel channel = FileChannel.open(file, option)) {
            attempt.on(channel, ByteBuffer.allocate(1));
        } catch (FileSystemException e) {
            return known; // This is not Linux, or the special file is hidden.
        } catch (IOException e) {
            all.add(String.valueOf(e.getMessage()));
        }
        return List.copyOf(all);
    }
}
