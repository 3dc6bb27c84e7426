package io.tenure.client.members;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How a {@link MemberChange} is run. Start with {@link #DEFAULT}; each {@code with} method returns a modified copy.
 *
 * @param timeout the time limit of the whole change, from 1 ms to 1 day. If it is empty, the call waits while the
 *     change makes progress, for up to a day, and gives up after one minute without progress.
 * @param allowsFewVoters whether the change may reduce the voters to one or two, which tolerate no failure
 * @param progress receives a sentence, such as "node 3 is catching up", whenever the change begins to wait for
 *     something else. It runs on the calling thread.
 */
public record ChangeOptions(Optional<Duration> timeout, boolean allowsFewVoters, Consumer<String> progress) {
    /** No fixed timeout, no reduction to one or two voters, and no progress reports. */
    public static final ChangeOptions DEFAULT = new ChangeOptions(Optional.empty(), false, waitingFor -> {});

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public ChangeOptions {
        Objects.requireNonNull(progress, "progress is null");
        if (timeout.isPresent()
                && (timeout.get().compareTo(Duration.ofMillis(1)) < 0
                        || timeout.get().compareTo(Duration.ofDays(1)) > 0)) {
            throw new IllegalArgumentException("the time limit of a change must be from 1 ms to 1 day");
        }
    }

    /** Returns a copy with the given {@link #timeout}. */
    public ChangeOptions withTimeout(Duration newTimeout) {
        return new ChangeOptions(Optional.of(newTimeout), allowsFewVoters, progress);
    }

    /** Returns a copy that does or does not allow a reduction to one or two voters. */
    public ChangeOptions withFewVotersAllowed(boolean isAllowed) {
        return new ChangeOptions(timeout, isAllowed, progress);
    }

    /** Returns a copy with the given {@link #progress} callback. */
    public ChangeOptions withProgress(Consumer<String> newProgress) {
        return new ChangeOptions(timeout, allowsFewVoters, newProgress);
    }
}
