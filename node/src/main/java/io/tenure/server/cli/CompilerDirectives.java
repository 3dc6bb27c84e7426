package io.tenure.server.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the JIT compiler from inlining the whole request path into each of its callers, which would keep it busy for
 * the first minute under load. A jar cannot set JVM options, but a running JVM accepts compiler directives (JEP 165).
 * They affect only speed.
 */
final class CompilerDirectives {
    static final String RESOURCE = "compiler-directives.json";

    private static final Logger LOGGER = LoggerFactory.getLogger(CompilerDirectives.class);
    private static final int DEFAULT_INLINE_BYTES = 325;

    private CompilerDirectives() {}

    /**
     * Adds the directives on a separate thread, because loading the management classes would delay the start of the
     * node.
     */
    static void addInBackground() {
        Thread thread = new Thread(CompilerDirectives::addIfNeeded, "tenure-directives");
        thread.setDaemon(true);
        thread.start();
    }

    private static void addIfNeeded() {
        try {
            if (areNeeded()) {
                LOGGER.debug("JIT compiler: {}", add());
            }
        } catch (IOException | JMException | RuntimeException e) {
            LOGGER.info(
                    "this JVM took no compiler directives, so the node may be slower in its first minute: {}",
                    e.toString());
        }
    }

    /** Returns false if a JVM option already limits inlining. The launchers set such an option. */
    static boolean areNeeded() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return Integer.parseInt(jvm.getVMOption("FreqInlineSize").getValue()) >= DEFAULT_INLINE_BYTES;
    }

    /** Adds the directives to this JVM, and returns its response. */
    static String add() throws IOException, JMException {
        try (InputStream text = CompilerDirectives.class.getResourceAsStream(RESOURCE)) {
            return add(Objects.requireNonNull(text, RESOURCE).readAllBytes());
        }
    }

    /** The JVM reads directives only from a file, and reports a rejection only in its response. */
    static String add(byte[] json) throws IOException, JMException {
        Path file = Files.createTempFile("tenure-", "-" + RESOURCE);
        try {
            Files.write(file, json);
            Object response = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "compilerDirectivesAdd",
                            new Object[] {new String[] {'"' + file.toString() + '"'}},
                            new String[] {String[].class.getName()});
            String text = response.toString().strip();
            if (!text.contains("compiler directives added")) {
                throw new JMException("the JVM rejected the compiler directives: " + text);
            }
            return text;
        } finally {
            Files.delete(file);
        }
    }
}
