package io.tenure.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A simulated directory: its visible names, its durable names, and the unsynced changes. A rename is atomic (see
 * {@link io.tenure.storage.disk.Disk}). Other changes survive a power failure independently.
 */
final class SimDirectory {
    /** A change or an fsync. {@code end} is the completion time of an fsync, and otherwise equals {@code time}. */
    private record Change(Kind kind, long time, long end, String name, String newName, Object node) {}

    private enum Kind {
        LINK,
        UNLINK,
        RENAME,
        SYNC
    }

    private Map<String, Object> current = new TreeMap<>();
    private Map<String, Object> durable = new TreeMap<>();
    private final List<Change> pending = new ArrayList<>();

    /** The {@link SimInode} or {@link SimDirectory} of that name, or null. */
    Object get(String name) {
        return current.get(name);
    }

    /** Returns the total size of all files, including unsynced data. */
    long bytes() {
        long bytes = 0;
        for (Object node : current.values()) {
            bytes += node instanceof SimInode inode ? inode.size() : ((SimDirectory) node).bytes();
        }
        return bytes;
    }

    List<String> names() {
        return List.copyOf(current.keySet());
    }

    void link(long time, String name, Object node) {
        change(new Change(Kind.LINK, time, time, name, null, node));
    }

    void unlink(long time, String name) {
        change(new Change(Kind.UNLINK, time, time, name, null, null));
    }

    void rename(long time, String name, String newName) {
        change(new Change(Kind.RENAME, time, time, name, newName, current.get(name)));
    }

    void sync(long now, long time, long end) {
        settle(now);
        pending.add(new Change(Kind.SYNC, time, end, null, null, null));
    }

    /** Sets a name durably and at once, or removes it if {@code node} is null. */
    void put(String name, Object node) {
        if (node == null) {
            current.remove(name);
            durable.remove(name);
        } else {
            current.put(name, node);
            durable.put(name, node);
        }
    }

    /** Returns the file or directory that durably has this name, or null. */
    Object durable(long now, String name) {
        settle(now);
        return durable.get(name);
    }

    boolean isBeingDeleted(long now, SimInode file) {
        settle(now);
        return durable.containsValue(file) && !current.containsValue(file);
    }

    List<String> durableNames(long now) {
        settle(now);
        return durable.keySet().stream()
                .filter(name -> durable.get(name) instanceof SimInode)
                .toList();
    }

    /** The process died: see {@link SimInode#onProcessDeath}. */
    void onProcessDeath(long now, boolean cacheIsDropped) {
        discardUnstarted(now);
        current = new TreeMap<>(durable);
        pending.forEach(each -> apply(each, current));
        children().forEach(child -> {
            if (child instanceof SimInode inode) {
                inode.onProcessDeath(now, cacheIsDropped);
            } else {
                ((SimDirectory) child).onProcessDeath(now, cacheIsDropped);
            }
        });
    }

    /**
     * The machine lost power: see {@link SimInode#onPowerLoss}. Half of all disks keep the order of changes to names.
     */
    long onPowerLoss(long now, double survival, RandomGenerator random) {
        discardUnstarted(now);
        boolean ordered = random.nextBoolean();
        int inTime = random.nextDouble() < survival ? pending.size() : random.nextInt(pending.size() + 1);
        for (int i = 0; i < pending.size(); i++) {
            if (ordered ? i < inTime : random.nextDouble() < survival || random.nextBoolean()) {
                apply(pending.get(i), durable);
            }
        }
        pending.clear();
        current = new TreeMap<>(durable);
        long lost = 0;
        for (Object child : children()) {
            lost += child instanceof SimInode inode
                    ? inode.onPowerLoss(now, survival, random)
                    : ((SimDirectory) child).onPowerLoss(now, survival, random);
        }
        return lost;
    }

    /** Returns the children in name order, listing a hard-linked file once. */
    @SuppressWarnings("ReferenceEquality") // Two files with equal contents are still two files.
    private List<Object> children() {
        List<Object> children = new ArrayList<>();
        for (Object child : current.values()) {
            if (children.stream().noneMatch(seen -> seen == child)) {
                children.add(child);
            }
        }
        return children;
    }

    private void change(Change change) {
        pending.add(change);
        apply(change, current);
    }

    private static void apply(Change change, Map<String, Object> names) {
        switch (change.kind) {
            case LINK -> names.put(change.name, change.node);
            case UNLINK -> names.remove(change.name);
            case RENAME -> {
                names.remove(change.name);
                names.put(change.newName, change.node);
            }
            case SYNC -> {}
        }
    }

    private void settle(long now) {
        int settled = 0;
        for (int i = 0; i < pending.size() && pending.get(i).end <= now; i++) {
            settled = pending.get(i).kind == Kind.SYNC ? i + 1 : settled;
        }
        List<Change> covered = pending.subList(0, settled);
        covered.forEach(each -> apply(each, durable));
        covered.clear();
    }

    private void discardUnstarted(long now) {
        settle(now);
        pending.removeIf(each -> each.time > now || each.kind == Kind.SYNC);
    }
}
