package io.tenure.api.redis.script.lua;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The messages on the worker's standard input and output. The node sends an owner, the number 0, and a script: whether
 * it is only compiled, its text, its keys and its arguments. The worker responds with any number of {@link #CALL} and
 * {@link #LOG} messages, and then with {@link #RESULT} or {@link #TOO_LARGE}. Bytes come after their 4-byte length, and
 * lists after their 4-byte count.
 *
 * <p>For a batch, the node sends an owner and a list of scripts. Each comes after the list of its predicted calls, with
 * the words and the reply of each. The worker then sends no calls, and may end a script with {@link #DEVIATED}.
 */
final class WorkerProtocol {
    /**
     * The worker's first four bytes. Change it with the protocol, because node.jar may be replaced while its node runs.
     */
    static final int GREETING = 0x4c756102;

    /** Sent in place of the greeting, with the reason why the native library does not load. */
    static final int NO_LIBRARY = 0x4c756100;

    /** A list of words. The node responds with one value of {@code ScriptValues}. */
    static final byte CALL = 'C';

    /** The bytes of a message for the node's log. */
    static final byte LOG = 'L';

    /** The bytes of one value of {@code ScriptValues}. */
    static final byte RESULT = 'R';

    /** The script's reply exceeds a limit of {@code ScriptValues}. */
    static final byte TOO_LARGE = 'T';

    /** A script of a batch has not made exactly its predicted calls. */
    static final byte DEVIATED = 'D';

    /** The limits of one call. */
    static final int CALL_BYTES_MAX = 16 << 20;

    static final int CALL_WORDS_MAX = 10_000;

    static final int LOG_BYTES_MAX = 1000;

    /** The worker's exit code when a script exceeds its memory limit. */
    static final int EXIT_MEMORY = 30;

    static final int BUFFER_BYTES = 16 << 10;

    private WorkerProtocol() {}

    static int readCount(DataInputStream in, int max) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > max) {
            throw new IOException("a length of " + count + ", where at most " + max + " is allowed");
        }
        return count;
    }

    static byte[] readBytes(DataInputStream in, int bytesMax) throws IOException {
        byte[] bytes = new byte[readCount(in, bytesMax)];
        in.readFully(bytes);
        return bytes;
    }

    static byte[][] readCall(DataInputStream in) throws IOException {
        byte[][] words = new byte[readCount(in, CALL_WORDS_MAX)][];
        if (words.length == 0) {
            throw new IOException("a call without a command");
        }
        int bytesLeft = CALL_BYTES_MAX;
        for (int i = 0; i < words.length; i++) {
            words[i] = readBytes(in, bytesLeft);
            bytesLeft -= words[i].length;
        }
        return words;
    }

    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
