package io.tenure.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** What a command prints, in UTF-8. Unlike other print writers, it remembers why a write failed. */
public final class CommandOutput extends PrintWriter {
    private final Watched stream;

    /** Creates a writer that prints to the stream. */
    public CommandOutput(OutputStream stream) {
        this(new Watched(stream));
    }

    private CommandOutput(Watched stream) {
        super(stream, true, StandardCharsets.UTF_8);
        this.stream = stream;
    }

    /** Returns this output as a binary stream. A failed write throws, and closing the stream does nothing. */
    public OutputStream bytes() {
        return stream;
    }

    /** Returns this output as a {@code PrintStream}, like {@code System.out}. */
    public PrintStream stream() {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }

    /**
     * Flushes, and returns why output was lost, for example to a full disk. A pipe whose reader has exited, as in
     * {@code kv scan | head}, is not a failure.
     */
    public Optional<IOException> failure() {
        return isWritable() || isBrokenPipe(stream.failure) ? Optional.empty() : Optional.of(stream.failure);
    }

    /**
     * Flushes, and returns false once any write has failed, a broken pipe included. A command should then stop
     * printing.
     */
    public boolean isWritable() {
        flush();
        return stream.failure == null;
    }

    /**
     * Java has no error codes and the message depends on the locale, so this breaks a pipe of its own and compares the
     * messages.
     */
    private static boolean isBrokenPipe(IOException failure) {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException brokenPipe) {
            return brokenPipe.getMessage() != null && brokenPipe.getMessage().equals(failure.getMessage());
        }
    }

    /** Records the first write failure, which a print writer would swallow. */
    private static final class Watched extends OutputStream {
        private final OutputStream target;
        private volatile IOException failure;

        Watched(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                target.write(bytes, offset, length);
            } catch (IOException e) {
                failure = failure == null ? e : failure;
                throw e;
            }
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }
    }
}
