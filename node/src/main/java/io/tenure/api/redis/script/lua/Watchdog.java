package io.tenure.api.redis.script.lua;

/**
 * Ends the worker if the running script uses too much memory, or if the node has died. Lua has no hook that runs inside
 * a long string operation, so a second thread has to look. It rests while no scripts run; an idle worker notices the
 * node's end by its input.
 */
final class Watchdog {
    /** The interval between memory checks, in which a script can allocate only a few megabytes. */
    private static final long CHECK_MILLIS = 2;

    private static final int CHECKS_PER_LOOK_AT_NODE = 100;

    private final long bytesMax;
    private final long nodePid;

    /** The sandbox of the running script, or null between scripts. */
    private Sandbox watched;

    private boolean hasWatchedRecently;
    private boolean isResting;

    Watchdog(long bytesMax, long nodePid) {
        this.bytesMax = bytesMax;
        this.nodePid = nodePid;
    }

    void start() {
        Thread thread = new Thread(this::run, "watchdog");
        thread.setDaemon(true);
        thread.start();
    }

    synchronized void watch(Sandbox sandbox) {
        watched = sandbox;
        hasWatchedRecently = true;
        if (isResting) {
            notifyAll();
        }
    }

    /** The sandbox may be closed after this has returned. */
    synchronized void endWatch() {
        checkMemory();
        watched = null;
    }

    private void checkMemory() {
        if (watched != null && watched.usedBytes() > bytesMax) {
            Runtime.getRuntime().halt(WorkerProtocol.EXIT_MEMORY);
        }
    }

    private void run() {
        try {
            // The parent's process ID changes when the node dies.
            while (ProcessHandle.current()
                    .parent()
                    .map(parent -> parent.pid() == nodePid)
                    .orElse(false)) {
                watchForAWhile();
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            LuaWorker.halt(e);
        }
        Runtime.getRuntime().halt(1);
    }

    private synchronized void watchForAWhile() throws InterruptedException {
        isResting = true;
        while (watched == null && !hasWatchedRecently) {
            wait();
        }
        isResting = false;
        hasWatchedRecently = false;
        for (int i = 0; i < CHECKS_PER_LOOK_AT_NODE; i++) {
            checkMemory();
            wait(CHECK_MILLIS);
        }
    }
}
