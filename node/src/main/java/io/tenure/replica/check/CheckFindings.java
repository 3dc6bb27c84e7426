package io.tenure.replica.check;

import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.CheckResult;
import io.tenure.protocol.proto.MemberCheck;
import io.tenure.stage.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the checks have found since this replica started, for the log, the status and the metrics. Any thread may read
 * it.
 */
public final class CheckFindings {
    private static final Logger LOGGER = LoggerFactory.getLogger(CheckFindings.class);

    private final int self;
    private final Clock clock;
    private final AtomicLong checks = new AtomicLong();
    /**
     * The number of checks that found a difference. It is never reset, because the wrong value may since have spread to
     * all members.
     */
    private final AtomicLong differences = new AtomicLong();

    private volatile long differedAtIndex;
    private volatile long lastNanos;
    private volatile CheckResult last = CheckResult.getDefaultInstance();

    public CheckFindings(int self, Clock clock) {
        this.self = self;
        this.clock = clock;
    }

    void add(long now, CheckResult result) {
        lastNanos = now;
        last = result;
        List<Integer> different = members(MemberCheck.State.DIFFERENT);
        if (different.isEmpty()) {
            LOGGER.info(
                    "consistency check at index {}: nodes {} are equal{}",
                    result.getIndex(),
                    members(MemberCheck.State.EQUAL),
                    describeNotChecked());
        } else {
            differences.incrementAndGet();
            if (different.contains(self) && !result.getUndecided()) {
                differedAtIndex = result.getIndex();
            }
            LOGGER.error(
                    "the members have different data at index {}: {}{}. See docs/failures.md#if-a-member-differs",
                    result.getIndex(),
                    result.getUndecided()
                            ? "no majority agrees, and the groups are " + groups()
                            : "nodes " + different + " differ from the majority",
                    describeNotChecked());
        }
        checks.incrementAndGet();
    }

    private String describeNotChecked() {
        List<Integer> notChecked = members(MemberCheck.State.NOT_CHECKED);
        return notChecked.isEmpty() ? "" : ", and nodes " + notChecked + " were not checked";
    }

    private List<List<Integer>> groups() {
        Map<Integer, List<Integer>> groups = new TreeMap<>();
        for (MemberCheck member : last.getMembersList()) {
            if (member.getGroup() > 0) {
                groups.computeIfAbsent(member.getGroup(), group -> new ArrayList<>())
                        .add(member.getNodeId());
            }
        }
        return List.copyOf(groups.values());
    }

    /** The IDs of the members that had this state in the last check. */
    public List<Integer> members(MemberCheck.State state) {
        List<Integer> ids = new ArrayList<>();
        for (MemberCheck member : last.getMembersList()) {
            if (member.getState() == state) {
                ids.add(member.getNodeId());
            }
        }
        return ids;
    }

    public long checks() {
        return checks.get();
    }

    /** The number of checks that have found a difference on any member. */
    public long differences() {
        return differences.get();
    }

    /** The index of the last check in which this node differed from a majority, or 0. */
    public long differedAtIndex() {
        return differedAtIndex;
    }

    /** The time since the last check, or -1 if there has been none. */
    public long ageMillis() {
        return checks() == 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - lastNanos);
    }

    /** The metrics for status responses. They include no hash, which would let a monitor test guesses about values. */
    public Map<String, LongSupplier> statusNumbers() {
        return Map.of(
                NamedNumbers.CHECK_AGE_MILLIS, this::ageMillis,
                NamedNumbers.CHECK_INDEX, () -> last.getIndex(),
                NamedNumbers.CHECK_EQUAL, () -> members(MemberCheck.State.EQUAL).size(),
                NamedNumbers.CHECK_DIFFERENT,
                        () -> members(MemberCheck.State.DIFFERENT).size(),
                NamedNumbers.CHECK_NOT_CHECKED,
                        () -> members(MemberCheck.State.NOT_CHECKED).size(),
                NamedNumbers.CHECK_DIFFERENCES, this::differences,
                NamedNumbers.CHECK_DIFFERED_AT_INDEX, this::differedAtIndex);
    }
}
