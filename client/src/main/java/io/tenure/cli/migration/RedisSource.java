package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.cli.migration.RedisReplies.ErrorReply;
import io.tenure.protocol.SocketErrors;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** The strings of a running Redis server: the connection, the login, and the explanation of whatever fails. */
public final class RedisSource implements Source, Closeable {
    /** Redis errors that are temporary, and need no action from the user. */
    private static final Set<String> TEMPORARY_ERRORS =
            Set.of("LOADING", "BUSY", "MASTERDOWN", "TRYAGAIN", "CLUSTERDOWN");

    private static final int INFO_BYTES_MAX = 64 << 10;

    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

    private final RedisUrl url;
    private final Duration timeout;
    private final Socket socket = new Socket();

    /** A write to a socket has no timeout, so another thread does it, and the wait for the reply times out. */
    private final ExecutorService sender = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "kv-redis-sender");
        thread.setDaemon(true);
        return thread;
    });

    private volatile IOException sendFailure;
    private RedisCommands commands;
    private RedisReplies replies;
    private RedisScan scan;
    private boolean hasReplied;
    private final SortedMap<Integer, Long> otherDatabases = new TreeMap<>();

    /** Prepares a connection on which connecting and each wait for data may take up to {@code timeout}. */
    public RedisSource(RedisUrl url, Duration timeout) {
        this.url = url;
        this.timeout = timeout;
    }

    /**
     * Connects and logs in. Call it once, before the other methods.
     *
     * @param password null or empty for none
     * @param allowsClusterNode whether the server may be a node of a Redis Cluster, which has only a part of the keys
     */
    public void open(String password, boolean allowsClusterNode) throws IOException {
        boolean hasPassword = password != null && !password.isEmpty();
        if (!url.user().isEmpty() && !hasPassword) {
            throw new InvalidInputException("the Redis URL names a user, but " + RedisUrl.PASSWORD_VARIABLE
                    + " is not set; put the password into that environment variable, not into the URL");
        }
        try {
            connect();
            if (hasPassword) {
                logIn(password);
            }
            checkMode(allowsClusterNode);
            hasReplied = true;
            if (url.database() != 0) {
                commands.send("SELECT", Integer.toString(url.database()));
                replies.status();
            }
            findOtherDatabases();
        } catch (IOException e) {
            throw explain(e);
        }
    }

    private void findOtherDatabases() throws IOException {
        commands.send("INFO", "keyspace");
        try {
            DATABASE.matcher(replies.bulk(INFO_BYTES_MAX).toStringUtf8())
                    .results()
                    .forEach(
                            found -> otherDatabases.put(Integer.valueOf(found.group(1)), Long.valueOf(found.group(2))));
        } catch (ErrorReply notAllowed) {
            return; // INFO is optional; the import works without it.
        }
        otherDatabases.remove(url.database());
    }

    /** Returns the number of keys in each database that is not copied. It is empty if the user may not run INFO. */
    public SortedMap<Integer, Long> otherDatabases() {
        return Collections.unmodifiableSortedMap(otherDatabases);
    }

    private void connect() throws IOException {
        String host = url.address().host();
        socket.connect(url.address().resolve(), (int) timeout.toMillis());
        socket.setSoTimeout((int) timeout.toMillis());
        socket.setTcpNoDelay(true);
        Socket stream = url.usesTls() ? startTls(host) : socket;
        OutputStream out = stream.getOutputStream();
        commands = new RedisCommands(pipeline -> sender.execute(() -> write(out, pipeline)));
        replies = new RedisReplies(stream.getInputStream());
        scan = new RedisScan(commands, replies);
    }

    private Socket startTls(String host) throws IOException {
        SSLSocket tls = (SSLSocket) ((SSLSocketFactory) SSLSocketFactory.getDefault())
                .createSocket(socket, host, url.address().port(), true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // The certificate must name the host.
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        return tls;
    }

    private void write(OutputStream out, ByteString pipeline) {
        try {
            out.write(pipeline.toByteArray());
        } catch (IOException e) {
            sendFailure = e;
        }
    }

    private void logIn(String password) throws IOException {
        if (url.user().isEmpty()) {
            commands.send("AUTH", password);
        } else {
            commands.send("AUTH", url.user(), password);
        }
        try {
            replies.status();
        } catch (ErrorReply e) {
            if (e.code().equals("DENIED") || e.getMessage().startsWith("ERR max number of clients")) {
                throw e;
            }
            // Do not print any other error reply, because it may quote the password.
            throw invalid(
                    e.getMessage().matches(".*(without any password|no password is set).*")
                            ? "the server has no password; unset " + RedisUrl.PASSWORD_VARIABLE
                            : "the login failed; check the user in the URL and the password in "
                                    + RedisUrl.PASSWORD_VARIABLE);
        }
    }

    private void checkMode(boolean allowsClusterNode) throws IOException {
        String mode = mode();
        if (mode.equals("sentinel")) {
            throw invalid("the server is a Sentinel, which has no keys; use the address of the primary");
        }
        if (mode.equals("cluster") && !allowsClusterNode) {
            throw invalid("the server is a node of a Redis Cluster, and has only a part of the keys;"
                    + " run the import once for each primary, with --single-node");
        }
    }

    /**
     * Returns the server's mode, such as standalone or cluster. Every ACL user may send HELLO. Servers before Redis 6
     * lack it, but they allow INFO.
     */
    private String mode() throws IOException {
        commands.send("HELLO", "2");
        long fields;
        try {
            fields = replies.arrayLength() / 2;
        } catch (ErrorReply e) {
            if (!e.getMessage().startsWith("ERR unknown command")) {
                throw e;
            }
            commands.send("INFO", "cluster");
            return replies.bulk(INFO_BYTES_MAX).toStringUtf8().contains("cluster_enabled:1") ? "cluster" : "standalone";
        }
        String mode = null;
        for (long i = 0; i < fields; i++) {
            if (replies.bulk(INFO_BYTES_MAX).toStringUtf8().equals("mode")) {
                mode = replies.bulk(INFO_BYTES_MAX).toStringUtf8();
            } else {
                replies.skip();
            }
        }
        if (mode == null) {
            throw RedisReplies.notRedis();
        }
        return mode;
    }

    @Override
    public Entry next() throws IOException {
        try {
            return scan.next();
        } catch (IOException e) {
            throw explain(e);
        }
    }

    @Override
    public Skipped skipped() {
        return scan == null ? new Skipped() : scan.skipped();
    }

    private IOException explain(IOException failure) {
        if (failure instanceof InvalidInputException) {
            return failure;
        }
        if (failure instanceof ErrorReply reply) {
            return explainReply(reply);
        }
        if (failure instanceof SSLHandshakeException) {
            return invalid("the TLS handshake failed: " + failure.getMessage());
        }
        String schemeHint =
                "; if the server " + (url.usesTls() ? "has no TLS, use redis://" : "needs TLS, use rediss://");
        String hint = socket.isConnected() && !hasReplied ? schemeHint : "";
        if (failure instanceof ProtocolException) {
            return invalid(failure.getMessage() + hint);
        }
        return new IOException(name() + reason(sendFailure == null ? failure : sendFailure) + hint, failure);
    }

    private IOException explainReply(ErrorReply reply) {
        if (reply.code().equals("NOAUTH")) {
            return invalid(
                    "the server needs a password; put it into the environment variable " + RedisUrl.PASSWORD_VARIABLE);
        }
        String problem = "the server replied: " + reply.getMessage();
        return TEMPORARY_ERRORS.contains(reply.code()) ? new IOException(name() + problem, reply) : invalid(problem);
    }

    private String reason(IOException failure) {
        if (failure instanceof SocketTimeoutException) {
            return "no response within " + timeout.toMillis() + " ms";
        }
        if (failure instanceof UnknownHostException) {
            return "the host name is unknown";
        }
        return failure instanceof EOFException ? failure.getMessage() : SocketErrors.inWords(failure);
    }

    private InvalidInputException invalid(String problem) {
        return new InvalidInputException(name() + problem);
    }

    private String name() {
        return "Redis at " + url.address() + ": ";
    }

    /** Closes the plain socket, because closing a TLS socket would wait for a write that is blocked. */
    @Override
    public void close() throws IOException {
        sender.shutdownNow();
        socket.close();
    }
}
