package io.tenure.cli.security;

import io.tenure.client.security.Token;
import io.tenure.command.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Saves a new token in a file that only its owner can read. */
public final class TokenFile {
    private TokenFile() {}

    /**
     * Creates and syncs the file, and returns its path. An existing file may have the only copy of another token, so it
     * is an error.
     */
    public static Path create(String name, Token token) throws IOException {
        if (name.isEmpty() || name.equals("-")) {
            throw new IOException(
                    "--token-out takes the name of a new file; without this option, the token is printed");
        }
        Path path = FileNames.path(name);
        FileAttribute<?>[] ownerOnly =
                path.getFileSystem().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                        }
                        : new FileAttribute<?>[0];
        FileChannel file;
        try {
            file = FileChannel.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), ownerOnly);
        } catch (FileAlreadyExistsException e) {
            throw new IOException(
                    name
                            + " already exists; give --token-out the name of a new file. If an earlier command was interrupted, the token in that file may not be valid",
                    e);
        } catch (NoSuchFileException e) {
            throw new IOException("cannot create " + name + ": its directory does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot create " + name + ": permission denied", e);
        }
        try (file) {
            ByteBuffer line = StandardCharsets.US_ASCII.encode(token.secret() + "\n");
            while (line.hasRemaining()) {
                file.write(line);
            }
            file.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(path);
            throw new IOException("cannot write " + name + ": " + e.getMessage(), e);
        }
        return path;
    }
}
