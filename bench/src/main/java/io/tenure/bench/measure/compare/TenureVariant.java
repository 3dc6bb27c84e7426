package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A configuration of Tenure in a comparison, named as in {@link #SYNTAX}.
 *
 * @param isBefore whether the nodes run the earlier build
 * @param isPlain whether the nodes run without any JVM option
 * @param settings the node settings that differ from the defaults
 */
record TenureVariant(boolean isBefore, boolean isPlain, boolean usesTls, List<String> settings) {
    static final String SYNTAX = "tenure[-before][-plain][-dedicated][-tls][-quorum][-padded][-ioN]";
    private static final Pattern NAME = Pattern.compile(
            "tenure(?<before>-before)?(?<plain>-plain)?(?<dedicated>-dedicated)?(?<tls>-tls)?(?<quorum>-quorum)?(?<padded>-padded)?(-io(?<io>\\d+))?");

    /** Returns empty if the name is not that of a Tenure variant. */
    static Optional<TenureVariant> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        List<String> settings = new ArrayList<>();
        if (parts.group("dedicated") != null) {
            settings.add("threading: dedicated");
        }
        if (parts.group("quorum") != null) {
            settings.add(ClusterPlan.QUORUM_READS);
        }
        if (parts.group("padded") != null) {
            settings.add(ClusterPlan.PREALLOCATE_LOG);
        }
        if (parts.group("io") != null) {
            settings.add("ioThreads: " + parts.group("io"));
        }
        return Optional.of(new TenureVariant(
                parts.group("before") != null, parts.group("plain") != null, parts.group("tls") != null, settings));
    }

    String title() {
        return "Tenure" + (isBefore ? " before" : "") + (isPlain ? ", plain java -jar" : "") + (usesTls ? ", TLS" : "")
                + (settings.isEmpty() ? "" : ", " + String.join(", ", settings));
    }
}
