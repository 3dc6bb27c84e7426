package io.tenure.protocol;

import io.netty.channel.Channel;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Which of Netty's transports is used: the kernel's epoll where its library loads, Java's own elsewhere.
 *
 * @param name for the log
 * @param limitsPolls whether a poll may leave ready sockets for the next one
 */
public record Transport(
        String name,
        boolean limitsPolls,
        Supplier<IoHandlerFactory> ioHandlers,
        Class<? extends SocketChannel> channel,
        Class<? extends ServerSocketChannel> serverChannel) {
    /** The Java NIO transport, which works on every platform. */
    public static final Transport NIO =
            new Transport("nio", false, NioIoHandler::newFactory, NioSocketChannel.class, NioServerSocketChannel.class);

    /**
     * How long a loop runs tasks before it polls its sockets and timers again. Netty's own default is a second: a task
     * that always leaves another one behind would silence a leader for longer than its lease.
     */
    private static final long TASKS_MILLIS_MAX = 1;

    /**
     * The most sockets handled per poll, so that timers can run in between. The kernel rotates ready sockets, so none
     * starves.
     */
    private static final int SOCKETS_A_POLL_MAX = 64;

    /** Returns epoll if it is available, and otherwise NIO. */
    public static Transport best() {
        return best(SOCKETS_A_POLL_MAX);
    }

    /** Like {@link #best()}, but it reads all sockets before it runs timers, so that no reply times out unread. */
    public static Transport bestForClients() {
        return best(0);
    }

    private static Transport best(int socketsPerPollMax) {
        return Epoll.isAvailable()
                ? new Transport(
                        "epoll",
                        socketsPerPollMax > 0,
                        () -> EpollIoHandler.newFactory(socketsPerPollMax, DefaultSelectStrategyFactory.INSTANCE),
                        EpollSocketChannel.class,
                        EpollServerSocketChannel.class)
                : NIO;
    }

    /**
     * Has a socket read after each poll that may have left ready sockets out. Otherwise, it could wait behind thousands
     * of others for longer than a lease. Its handlers then also see reads without bytes. Call it on the socket's event
     * loop.
     */
    public static void readPromptly(Channel socket) {
        if (socket instanceof EpollSocketChannel && socket.eventLoop() instanceof PromptLoop loop) {
            loop.urgentSockets.add(socket);
            socket.closeFuture().addListener(closed -> loop.urgentSockets.remove(socket));
        }
    }

    /** Event loops of this transport, each with a thread of its own from {@code threads}. */
    public EventLoopGroup newGroup(int loops, ThreadFactory threads) {
        return new MultiThreadIoEventLoopGroup(loops, threads, ioHandlers.get()) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
                return new PromptLoop(this, executor, handlers, limitsPolls);
            }
        };
    }

    /**
     * An event loop that, between two polls of its sockets, runs all tasks and timers that were waiting, so that none
     * falls behind. Tasks that these add run only while there is time left. Netty itself checks the time only after
     * every 64th task, however long they take.
     */
    private static final class PromptLoop extends SingleThreadIoEventLoop {
        /** A poll does not count the event loop's own timer and wake-up. */
        private static final int FULL_POLL_SOCKETS = SOCKETS_A_POLL_MAX - 2;

        /** How long full polls may follow each other before the waiting tasks and timers run. */
        private static final long POLLS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

        private final boolean limitsPolls;

        /** A socket may close while it is read. */
        private final List<Channel> urgentSockets = new CopyOnWriteArrayList<>();

        private boolean isTimed;

        /** How many tasks must still run before the next poll; negative until the due timers have joined the queue. */
        private int waitingTasks;

        private long tasksEndNanos;

        PromptLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory handlers, boolean limitsPolls) {
            super(parent, executor, handlers, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_MILLIS_MAX);
            this.limitsPolls = limitsPolls;
        }

        @Override
        protected int runIo() {
            int handled = super.runIo();
            return limitsPolls && handled >= FULL_POLL_SOCKETS ? handled + pollRemaining() : handled;
        }

        /** The waiting tasks start a commit, so the requests of the other ready sockets should join it first. */
        private int pollRemaining() {
            long endNanos = System.nanoTime() + POLLS_NANOS_MAX;
            int total = 0;
            int handled;
            do {
                urgentSockets.forEach(PromptLoop::readNow);
                // Without a waiting task, a poll would block.
                handled = hasTasks() ? super.runIo() : 0;
                total += handled;
            } while (handled >= FULL_POLL_SOCKETS && System.nanoTime() - endNanos < 0);
            if (handled >= FULL_POLL_SOCKETS) {
                urgentSockets.forEach(PromptLoop::readNow);
            }
            return total;
        }

        private static void readNow(Channel socket) {
            if (socket.isActive() && socket.config().isAutoRead()) {
                ((IoHandle) socket.unsafe()).handle(null, (EpollIoEvent) () -> EpollIoOps.EPOLLIN);
            }
        }

        @Override
        protected boolean runAllTasks(long timeoutNanos) {
            isTimed = true;
            waitingTasks = -1;
            tasksEndNanos = System.nanoTime() + timeoutNanos;
            try {
                return super.runAllTasks(TimeUnit.DAYS.toNanos(1));
            } finally {
                isTimed = false;
            }
        }

        @Override
        protected Runnable pollTask() {
            if (isTimed) {
                waitingTasks = waitingTasks < 0 ? pendingTasks() : waitingTasks;
                if (waitingTasks > 0) {
                    waitingTasks--;
                } else if (System.nanoTime() - tasksEndNanos >= 0) {
                    return null;
                }
            }
            return super.pollTask();
        }
    }
}
