package io.tenure.replica.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.BackupHeader;

/** Any bytes are either refused with a reason, or begin with exactly the line that the parsed header writes. */
public final class BackupHeaderTarget {
    private BackupHeaderTarget() {}

    public static void run(byte[] input) {
        try {
            assertThat(input).startsWith(BackupHeader.parse(input).toBytes());
        } catch (IllegalArgumentException refused) {
            assertThat(refused).hasMessageStartingWith("it");
        }
    }
}
