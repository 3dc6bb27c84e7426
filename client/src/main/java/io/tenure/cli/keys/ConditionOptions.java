package io.tenure.cli.keys;

import io.tenure.client.Condition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that make a write conditional on the state of its key. */
public final class ConditionOptions {
    @Option(names = "--if-absent", description = "Write only if the key is absent.")
    private boolean ifAbsent;

    @Option(names = "--if-present", description = "Write only if the key exists.")
    private boolean ifPresent;

    @Option(names = "--if-value", paramLabel = "OLD", description = "Write only if the key has this value.")
    private String ifValue;

    @Option(
            names = "--if-revision",
            paramLabel = "N",
            description = "Write only if the key has this revision (see 'kv get --revision'); 0 means absent.")
    private Long ifRevision;

    List<Condition> on(byte[] key, Spelling spelling) throws IOException {
        if (ifAbsent && (ifPresent || ifValue != null)) {
            throw new IOException("--if-absent cannot be combined with --if-present or --if-value");
        }
        List<Condition> conditions = new ArrayList<>();
        if (ifAbsent) {
            conditions.add(Condition.absent(key));
        }
        if (ifPresent) {
            conditions.add(Condition.present(key));
        }
        if (ifValue != null) {
            conditions.add(Condition.hasValue(key, spelling.bytes(ifValue)));
        }
        if (ifRevision != null) {
            conditions.add(Condition.hasRevision(key, ifRevision));
        }
        return conditions;
    }
}
