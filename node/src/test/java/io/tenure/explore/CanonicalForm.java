package io.tenure.explore;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftLog;
import io.tenure.raft.Role;
import io.tenure.raft.lease.ClockDrift;
import io.tenure.raft.lease.ReadLease;
import io.tenure.raft.lease.Release;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;

/**
 * Serializes exactly the state that determines a node's future behavior, so nodes with equal forms are equivalent. The
 * core's fields are found by reflection. An unlisted field is included unchanged, which may distinguish too many states
 * but never too few. An unknown type is an error.
 *
 * <p>These values are normalized:
 *
 * <ul>
 *   <li>Times are relative to now. Times too old to affect any comparison are equal.
 *   <li>Sequence numbers of disk writes are relative to the next one, since the core only compares them with each
 *       other.
 *   <li>A leader's own slot in its lease is omitted, because it is set before every use.
 *   <li>Expired promises and waits are omitted, because the core removes them before use.
 *   <li>Messages that wait for a disk write form a set, like those in flight.
 *   <li>Counts of unacknowledged bytes are omitted, because no scope approaches their limit.
 *   <li>Stamps are written with their age, and are not random here ({@link Draw}). Echoes that grant no read lease are
 *       omitted, as is all read lease state in a scope without a holder.
 *   <li>Timers that may fire at any time, and the disk watchdog, are omitted.
 * </ul>
 */
final class CanonicalForm {
    private static final Map<String, Treatment> TREATMENTS = Treatment.byField();

    private record Plan(Field field, Treatment treatment) {}

    private final Map<Class<?>, List<Plan>> plans = new HashMap<>();
    private final long leaseNanos;
    private final long readLeaseNanos;
    private final Scope scope;
    private byte[] bytes = new byte[1024];
    private int length;
    private long now;
    private long nextWrite;
    private long durableWrite;
    private boolean leads;

    CanonicalForm(Scope scope) {
        leaseNanos = scope.leaseMillis() * 1_000_000;
        readLeaseNanos = new ClockDrift(scope.clockDriftMax).surelyPassedNanos(ReadLease.MILLIS);
        this.scope = scope;
    }

    /** Returns the fields that are normalized or omitted, as {@code Class.field}. */
    static Set<String> treated() {
        return TREATMENTS.keySet();
    }

    /** The class of the core, or of the read path, that a treatment names. */
    static Class<?> classNamed(String simpleName) throws ClassNotFoundException {
        String name = switch (simpleName) {
            case "Outstanding", "Held" -> "raft.Durability$" + simpleName;
            case "Transfer" -> "raft.LeadershipTransfer$Transfer";
            case "Promise" -> "raft.lease.Promises$Promise";
            case "Wait" -> "raft.lease.OldLeaseWait$Wait";
            case "Lease", "LeaderLease", "OldLeaseWait", "Promises", "ReadGrants", "ReadLease" ->
                "raft.lease." + simpleName;
            case "Grant", "Reached" -> "raft.lease.ReadGrants$" + simpleName;
            case "OfferWait" -> "raft.OfferWaits$OfferWait";
            case "Waiting" -> "raft.FollowerReads$Waiting";
            case "Unverified" -> "raft.FollowerOfferReads$Unverified";
            case "Echo" -> "raft.Message$Echo";
            case "LeaseRead" -> "gateway.LeaseRead";
            default -> "raft." + simpleName;
        };
        return Class.forName("io.tenure." + name);
    }

    byte[] of(NodeRun node) {
        length = 0;
        now = node.now;
        leads = node.raft.role() == Role.LEADER;
        Object durability = get(get(node.core, "node"), "durability");
        nextWrite = (long) get(durability, "pendingSeq");
        durableWrite = (long) get(durability, "durableSeq");
        number(node.id);
        number(node.rate);
        any(node.phase);
        any(node.core);
        any(node.output);
        any(node.hardState);
        any(node.notedTime);
        any(node.durableLog);
        any(node.writes);
        boolean runOut = node.scope.steppedReads == 0 && node.published != null && node.published.endNanos() - now <= 0;
        any(runOut ? null : node.published);
        any(node.holdsReadLease() ? node.publishedReadLease : null);
        number(node.firstStamp);
        number(node.applied);
        number(node.value);
        number(node.evaluatedValue);
        number(node.batches.size());
        for (NodeRun.Batch batch : node.batches) {
            any(batch.entries());
            any(batch.ready());
        }
        number(node.entriesSet);
        any(node.read == null ? null : node.read.read());
        number(node.isClaimed() ? node.claimTerm : -1);
        number(node.isClaimed() ? node.claimEndNanos - now : 0);
        return Arrays.copyOf(bytes, length);
    }

    /** Serializes a message, which contains no clock readings to normalize. */
    byte[] of(int from, int to, Message message) {
        length = 0;
        number(from);
        number(to);
        any(message);
        return Arrays.copyOf(bytes, length);
    }

    private void any(Object value) {
        if (value == null || (value instanceof Message.Echo echo && !echo.grantsReadLease())) {
            put(0);
        } else if (value instanceof Boolean bool) {
            put(bool ? 2 : 1);
        } else if (value instanceof Long || value instanceof Integer || value instanceof Byte) {
            number(((Number) value).longValue());
        } else if (value instanceof Enum<?> constant) {
            number(constant.name().hashCode());
        } else if (value instanceof String text) {
            number(text.length());
            text.chars().forEach(this::put);
        } else if (value instanceof Entry entry) {
            number(Entries.code(entry));
        } else if (value instanceof Configuration configuration) {
            any(configuration.position());
            any(configuration.isJoint()); // Enough to identify it: only one membership change is explored.
        } else if (value instanceof RaftLog log) {
            log(log);
        } else if (value instanceof List<?> || value instanceof Queue<?>) {
            Collection<?> list = (Collection<?>) value;
            number(list.size());
            list.forEach(this::any);
        } else if (value instanceof Set<?> set) {
            number(set.size());
            set.stream().sorted().forEach(this::any);
        } else if (value.getClass().isArray()) {
            array(value, Treatment.PLAIN, -1);
        } else if (value.getClass().getPackageName().startsWith("io.tenure.")) {
            object(value);
        } else {
            throw new IllegalStateException("no form for a " + value.getClass());
        }
    }

    private void object(Object value) {
        String name = value.getClass().getSimpleName();
        number(name.hashCode());
        int self = name.equals("LeaderLease") ? (int) get(value, "selfSlot") : -1;
        for (Plan plan : plans.computeIfAbsent(value.getClass(), CanonicalForm::plan)) {
            if (isIdleField(value, plan.field.getName())) {
                continue;
            }
            Object content = read(plan.field, value);
            if (plan.field.getName().equals("held")) {
                set((Collection<?>) content);
            } else if (plan.field.getName().equals("stamps")) {
                stamps(content);
            } else if (content instanceof Map<?, ?> map) {
                map(map);
            } else if (content != null && content.getClass().isArray()) {
                array(content, plan.treatment, plan.field.getName().startsWith("ack") ? self : -1);
            } else if (plan.treatment == Treatment.PLAIN) {
                any(content);
            } else {
                point((long) content == Long.MIN_VALUE ? now - 2 * leaseNanos : (long) content, plan.treatment);
            }
        }
    }

    /** Returns whether a field is irrelevant in the object's current state or in this scope. */
    private boolean isIdleField(Object object, String name) {
        return switch (name) {
            case "lastHeardNanos", "hasHeard" -> !scope.preVotes;
            case "reads" -> object instanceof Raft && !scope.followerReads;
            case "ackSeq" -> scope.quorumReads == 0 && !scope.strict;
            case "readLease", "holders", "receivedStamps", "followedLeader", "followedTerm" -> !scope.holder;
            case "isHeld" -> (long) get(object, "endNanos") - now <= 0;
            case "heard" -> leads && !isPending(now, (Map<?, ?>) get(object, "waitByHolder"));
            default -> false;
        };
    }

    /** Whether a node that leads waits for an old lease. */
    static boolean isWaiting(NodeRun leader) {
        return isPending(leader.now, (Map<?, ?>) get(get(get(leader.core, "role"), "wait"), "waitByHolder"));
    }

    private static boolean isPending(long now, Map<?, ?> deadlines) {
        return deadlines.values().stream().anyMatch(each -> deadline(each) - now > 0);
    }

    /** Writes a log's entries, ignoring how the log stores them. */
    private void log(RaftLog log) {
        any(log.base());
        number(log.lastIndex());
        number(log.firstInWindow());
        for (long index = log.firstInWindow(); index <= log.lastIndex(); index++) {
            number(Entries.code(log.entry(index)));
        }
    }

    /** Writes only the ring slots of the stamps sent since the latest boot. */
    private void stamps(Object stamps) {
        long[] sentNanos = (long[]) get(stamps, "sentNanos");
        long last = (long) get(stamps, "last");
        number(last);
        for (long stamp = (long) get(stamps, "first"); sentNanos != null && stamp <= last; stamp++) {
            point(sentNanos[(int) (stamp % sentNanos.length)], Treatment.TIME_WITHIN_READ_LEASE);
        }
    }

    /** Writes a map by node ID, omitting expired promises and waits. */
    private void map(Map<?, ?> map) {
        List<Map.Entry<?, ?>> counting = new ArrayList<>(map.entrySet());
        counting.removeIf(each -> !(each.getValue() instanceof Release
                        || each.getValue() instanceof Long
                        || each.getValue() instanceof EntryId)
                && deadline(each.getValue()) - now <= 0);
        number(counting.size());
        for (Map.Entry<?, ?> each : counting) {
            any(each.getKey());
            any(each.getValue());
        }
    }

    private static long deadline(Object promiseOrWait) {
        return (long) get(promiseOrWait, "deadlineNanos");
    }

    /** Writes held messages as a set, because their order and duplicates make no difference. */
    private void set(Collection<?> elements) {
        byte[] before = bytes;
        int lengthBefore = length;
        TreeSet<byte[]> forms = new TreeSet<>(Arrays::compare);
        for (Object element : elements) {
            bytes = new byte[256];
            length = 0;
            any(element);
            forms.add(Arrays.copyOf(bytes, length));
        }
        bytes = before;
        length = lengthBefore;
        number(forms.size());
        for (byte[] each : forms) {
            number(each.length);
            for (byte one : each) {
                put(one);
            }
        }
    }

    /** Writes an array. Trailing zeros in a long array are unused capacity, and are omitted. */
    private void array(Object array, Treatment treatment, int leftOut) {
        int used = Array.getLength(array);
        if (array instanceof long[] numbers) {
            while (used > 0 && numbers[used - 1] == 0) {
                used--;
            }
        }
        number(used);
        for (int i = 0; i < used; i++) {
            if (i == leftOut) {
                put(0);
            } else if (treatment == Treatment.PLAIN) {
                any(Array.get(array, i));
            } else {
                long time = Array.getLong(array, i);
                point(time == Long.MIN_VALUE || time == 0 ? now - 2 * leaseNanos : time, treatment);
            }
        }
    }

    private void point(long value, Treatment treatment) {
        switch (treatment) {
            case TIME_AS_IT_IS -> number(value == 0 ? 0 : value - now);
            case TIME -> number(Math.max(value - now, 0));
            case TIME_WITHIN_LEASE -> number(Math.max(value - now, -leaseNanos - 1));
            case TIME_WITHIN_READ_LEASE -> number(Math.max(value - now, -readLeaseNanos));
            default -> number(Math.max(value, durableWrite) - nextWrite);
        }
    }

    private static List<Plan> plan(Class<?> type) {
        List<Plan> plan = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            Treatment treatment =
                    TREATMENTS.getOrDefault(type.getSimpleName() + "." + field.getName(), Treatment.PLAIN);
            if (!Modifier.isStatic(field.getModifiers()) && treatment != Treatment.LEFT_OUT) {
                field.setAccessible(true);
                plan.add(new Plan(field, treatment));
            }
        }
        return plan;
    }

    static Object get(Object object, String name) {
        try {
            Field field = object.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(object);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the core has changed: " + name, e);
        }
    }

    private static Object read(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private void number(long value) {
        for (int shift = 0; shift < 64; shift += 8) {
            put((int) (value >>> shift));
        }
    }

    private void put(int value) {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length);
        }
        bytes[length++] = (byte) value;
    }
}
