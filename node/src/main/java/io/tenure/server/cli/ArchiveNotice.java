package io.tenure.server.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/** Logs which class data archive or AOT cache the JVM uses, because the JVM silently drops one that does not fit. */
final class ArchiveNotice {
    private static final String MANUAL = " (docs/deployment.md#without-packages)";

    private ArchiveNotice() {}

    static void log() {
        LoggerFactory.getLogger(ArchiveNotice.class)
                .info(describe(System.getProperty("java.vm.info", ""), ArchiveNotice::option));
    }

    /**
     * Returns the line for the log.
     *
     * @param vmInfo the property {@code java.vm.info}, which says "sharing" only if the JVM has mapped an archive
     * @param options returns the value of a JVM option, which is empty if it is not set
     */
    static String describe(String vmInfo, UnaryOperator<String> options) {
        boolean isMapped = vmInfo.contains("sharing");
        String cache = options.apply("AOTCache");
        String archive = options.apply("SharedArchiveFile");
        if (cache.isEmpty() && archive.isEmpty()) {
            return "the JVM has no class data archive of Tenure, so this start takes longer" + MANUAL;
        }
        String named = cache.isEmpty() ? "the class data archive " + archive : "the AOT cache " + cache;
        return isMapped
                ? "the JVM uses " + named
                : "the JVM cannot use " + named + ", so this start takes longer; the file is corrupt, or does not fit"
                        + " this JVM or its options" + MANUAL;
    }

    private static String option(String name) {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null ? "" : jvm.getVMOption(name).getValue();
        } catch (IllegalArgumentException | UnsupportedOperationException e) {
            return ""; // Only HotSpot has these options.
        }
    }
}
