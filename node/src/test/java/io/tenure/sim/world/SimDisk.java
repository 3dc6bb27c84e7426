package io.tenure.sim.world;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * A simulated disk that outlives processes. Calls return at once, but the operations complete later in virtual time, so
 * callers delay their consequences until {@link #endNanos}. A crash discards the operations that had not started by
 * then (see {@link SimInode}).
 */
public final class SimDisk {
    /** Marks the messages of injected errors. */
    static final String SIMULATED = "(simulated)";

    private final Timeline timeline;
    private final RandomGenerator random;
    private final DiskLatency latency;
    private final SimDirectory root = new SimDirectory();
    private Mount mount;
    private long cursor;
    private long operations;
    private long completedSyncs;
    private long crashOperation = Long.MAX_VALUE;
    private LongConsumer onCrashTime;
    private int syncsUntilFailure = Integer.MAX_VALUE;
    private long bytesLost;
    private long capacityBytes = Long.MAX_VALUE;
    private long leastReportedBytes = Long.MAX_VALUE;

    SimDisk(Timeline timeline, RandomGenerator random, DiskLatency latency) {
        this.timeline = timeline;
        this.random = random;
        this.latency = latency;
    }

    /** The disk as a new process sees it. There is one process at a time. */
    public Disk mount() {
        if (mount != null) {
            throw new IllegalStateException("a process uses the disk already");
        }
        mount = new Mount();
        return mount;
    }

    public boolean isMounted() {
        return mount != null;
    }

    /** Returns the time at which all issued operations are complete. */
    public long endNanos() {
        return Math.max(cursor, timeline.now());
    }

    public DiskLatency latency() {
        return latency;
    }

    public long completedSyncs() {
        return completedSyncs;
    }

    /** Returns the total number of bytes lost in power failures. */
    long bytesLost() {
        return bytesLost;
    }

    /** Passes the callback a time during the {@code k}-th operation from now, so that it can schedule a crash. */
    public void crashAtOperation(int k, LongConsumer onCrashTime) {
        this.crashOperation = operations + k;
        this.onCrashTime = onCrashTime;
    }

    /** Makes the {@code k}-th fsync from now fail. */
    public void failSync(int k) {
        syncsUntilFailure = k;
    }

    /** Leaves only {@code bytesLeft} of free space, as if another program had filled the disk. */
    public void fill(long bytesLeft) {
        capacityBytes = root.bytes() + bytesLeft;
    }

    /** Undoes {@link #fill}. */
    public void freeSpace() {
        capacityBytes = Long.MAX_VALUE;
    }

    public long usableBytes() {
        return capacityBytes == Long.MAX_VALUE ? capacityBytes : Math.max(0, capacityBytes - root.bytes());
    }

    /**
     * Returns the least free space that a process has seen since the last call, or the current value if that is lower.
     */
    public long takeLeastUsableBytes() {
        long least = Math.min(leastReportedBytes, usableBytes());
        leastReportedBytes = Long.MAX_VALUE;
        return least;
    }

    /** Cancels all injected faults. */
    void clearFaults() {
        crashOperation = Long.MAX_VALUE;
        syncsUntilFailure = Integer.MAX_VALUE;
        freeSpace();
        latency.recover(timeline.now());
    }

    /** Simulates a process crash, which keeps unsynced writes in the page cache. */
    public void onProcessDeath() {
        unmount();
        root.onProcessDeath(timeline.now(), random.nextBoolean());
    }

    /** Simulates a power failure. {@code survival} is the fraction of unsynced sectors that reach the disk. */
    void onPowerLoss(double survival) {
        unmount();
        bytesLost += root.onPowerLoss(timeline.now(), survival, random);
    }

    /** Returns a durable file, so that a fault can corrupt it. */
    public SimInode inode(String path) {
        return (SimInode) durableNode(path);
    }

    /** Returns the durable content of each file in a directory. */
    public Map<String, byte[]> copyDirectory(String path) {
        Map<String, byte[]> copy = new TreeMap<>();
        durableNames(path).forEach(name -> copy.put(name, durableContent(path + '/' + name)));
        return copy;
    }

    /** Replaces a directory with {@code copy}, or deletes it if that is null. The disk must not be mounted. */
    public void replaceDirectory(String path, Map<String, byte[]> copy) {
        if (mount != null) {
            throw new IllegalStateException("a process uses the disk");
        }
        SimDirectory directory = copy == null ? null : new SimDirectory();
        if (copy != null) {
            copy.forEach((name, bytes) -> directory.put(name, SimInode.holding(bytes)));
        }
        int slash = path.lastIndexOf('/');
        ((SimDirectory) durableNode(slash < 0 ? "." : path.substring(0, slash))).put(name(path), directory);
    }

    /** Whether the disk holds these bytes in the file now. */
    public boolean isDurable(String path, long position, byte[] bytes, int offset, int length) {
        return durableNode(path) instanceof SimInode inode
                && inode.isDurable(timeline.now(), position, bytes, offset, length);
    }

    /** Returns the durable content of a file, or null if the file does not exist. */
    public byte[] durableContent(String path) {
        return durableNode(path) instanceof SimInode inode ? inode.durableContent(timeline.now()) : null;
    }

    /** The names of the files that the disk holds in a directory now. */
    public List<String> durableNames(String path) {
        return durableNode(path) instanceof SimDirectory directory ? directory.durableNames(timeline.now()) : List.of();
    }

    /** Returns whether the process has deleted or replaced a file of this directory, but that is not durable yet. */
    public boolean isBeingDeleted(String path, SimInode file) {
        return durableNode(path) instanceof SimDirectory directory && directory.isBeingDeleted(timeline.now(), file);
    }

    private void unmount() {
        if (mount != null) {
            mount.alive = false;
            mount = null;
        }
        cursor = timeline.now();
        crashOperation = Long.MAX_VALUE;
        syncsUntilFailure = Integer.MAX_VALUE;
    }

    private Object durableNode(String path) {
        return walk(path, (directory, name) -> directory.durable(timeline.now(), name));
    }

    private Object node(String path) {
        return walk(path, SimDirectory::get);
    }

    private Object walk(String path, BiFunction<SimDirectory, String, Object> step) {
        Object node = root;
        if (path.equals(".")) {
            return root;
        }
        for (int from = 0; from <= path.length() && node instanceof SimDirectory directory; ) {
            int slash = path.indexOf('/', from);
            int to = slash < 0 ? path.length() : slash;
            node = step.apply(directory, path.substring(from, to));
            from = to + 1;
            if (from <= path.length() && !(node instanceof SimDirectory)) {
                return null;
            }
        }
        return node;
    }

    private SimDirectory directory(String path) throws IOException {
        Object found = path.isEmpty() ? root : node(path);
        if (found instanceof SimDirectory directory) {
            return directory;
        }
        throw new IOException(path + ": no such directory");
    }

    private SimDirectory parent(String path) throws IOException {
        int slash = path.lastIndexOf('/');
        return directory(slash < 0 ? "" : path.substring(0, slash));
    }

    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Queues an operation, and returns its start time. */
    private long operation(long bytes) {
        long begin = endNanos();
        cursor = latency.endOfOperation(begin, bytes);
        count(begin, cursor);
        return begin;
    }

    private void count(long begin, long end) {
        if (++operations == crashOperation) {
            onCrashTime.accept(begin + (end > begin ? random.nextLong(end - begin + 1) : 0));
        }
    }

    /** One process's view of the disk. */
    private final class Mount implements Disk {
        private boolean alive = true;

        private void checkAlive() throws IOException {
            if (!alive) {
                throw new IOException("the process that uses this disk is dead");
            }
        }

        @Override
        public void createDirectory(String path) throws IOException {
            checkAlive();
            if (node(path) instanceof SimDirectory) {
                return;
            }
            parent(path).link(operation(0), name(path), new SimDirectory());
        }

        @Override
        public boolean exists(String path) throws IOException {
            checkAlive();
            return path.isEmpty() || node(path) != null;
        }

        @Override
        public List<String> list(String directory) throws IOException {
            checkAlive();
            return directory(directory).names();
        }

        @Override
        public DiskFile open(String path) throws IOException {
            checkAlive();
            Object found = node(path);
            if (found instanceof SimDirectory) {
                throw new IOException(path + ": is a directory");
            }
            SimInode inode = found == null ? new SimInode() : (SimInode) found;
            if (found == null) {
                parent(path).link(operation(0), name(path), inode);
            }
            return new Handle(this, path, inode, false);
        }

        @Override
        public DiskFile openForReading(String path) throws IOException {
            checkAlive();
            if (node(path) instanceof SimInode inode) {
                return new Handle(this, path, inode, true);
            }
            throw new IOException(path + ": no such file");
        }

        @Override
        public void rename(String from, String to) throws IOException {
            checkAlive();
            if (node(from) == null || parent(from) != parent(to)) {
                throw new IOException(from + ": cannot be renamed to " + to);
            }
            parent(from).rename(operation(0), name(from), name(to));
        }

        @Override
        public void delete(String path) throws IOException {
            checkAlive();
            if (node(path) == null) {
                throw new IOException(path + ": no such file");
            }
            parent(path).unlink(operation(0), name(path));
        }

        @Override
        public void link(String existing, String added) throws IOException {
            checkAlive();
            if (node(existing) == null || node(added) != null) {
                throw new IOException(existing + ": cannot be linked to " + added);
            }
            parent(added).link(operation(0), name(added), node(existing));
        }

        @Override
        public void syncDirectory(String path) throws IOException {
            checkAlive();
            long begin = endNanos();
            cursor = latency.endOfSync(begin);
            directory(path).sync(timeline.now(), begin, cursor);
            timeline.at(cursor, () -> completedSyncs++);
            count(begin, cursor);
        }

        @Override
        public long usableBytes(String directory) throws IOException {
            checkAlive();
            long bytes = SimDisk.this.usableBytes();
            leastReportedBytes = Math.min(leastReportedBytes, bytes);
            return bytes;
        }

        @Override
        public Closeable lock(String directory) throws IOException {
            checkAlive();
            directory(directory);
            return () -> {};
        }
    }

    /** A file that a process has open. */
    private final class Handle implements DiskFile {
        private final Mount owner;
        private final String path;
        private final SimInode inode;
        private final boolean readOnly;
        private boolean open = true;

        private Handle(Mount owner, String path, SimInode inode, boolean readOnly) {
            this.owner = owner;
            this.path = path;
            this.inode = inode;
            this.readOnly = readOnly;
        }

        private void checkOpen(boolean changes) throws IOException {
            owner.checkAlive();
            if (!open || (changes && readOnly)) {
                throw new IOException(path + (open ? ": is open for reading only" : ": is closed"));
            }
        }

        @Override
        public long size() throws IOException {
            checkOpen(false);
            return inode.size();
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            checkOpen(false);
            return inode.read(Math.toIntExact(position), target);
        }

        @Override
        public boolean isUnreadable(long from, long end) {
            return inode.isUnreadable(Math.toIntExact(from), Math.toIntExact(end));
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            checkOpen(true);
            long lacking = Math.max(0, position + source.remaining() - inode.size()) - usableBytes();
            if (lacking > 0) {
                source.limit(source.limit() - (int) Math.min(lacking, source.remaining()));
            }
            inode.write(operation(source.remaining()), Math.toIntExact(position), source);
            if (lacking > 0) {
                throw new DiskFullException(path + ": no room for " + lacking + " bytes " + SIMULATED);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            checkOpen(true);
            if (size < inode.size()) {
                inode.truncate(operation(0), Math.toIntExact(size));
            }
        }

        @Override
        public void sync() throws IOException {
            checkOpen(true);
            long begin = endNanos();
            cursor = latency.endOfSync(begin);
            boolean fails = --syncsUntilFailure == 0;
            if (fails) {
                inode.failSync(begin, cursor);
                count(begin, cursor);
                throw new IOException(path + ": input/output error " + SIMULATED);
            }
            inode.sync(timeline.now(), begin, cursor);
            timeline.at(cursor, () -> completedSyncs++);
            count(begin, cursor);
        }

        @Override
        public void close() {
            open = false;
        }
    }
}
