package io.tenure.testkit;

import io.tenure.client.TenureClient;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit Jupiter extension that runs a {@link TenureCluster}, and supplies parameters of the types
 * {@link TenureCluster} and {@link TenureClient}. It is thread-safe.
 *
 * <p>With {@code @ExtendWith} on a class, or {@code @RegisterExtension} on a static field, the tests of the class share
 * one cluster and its keys. Nodes that are down are restarted before each test. With {@code @RegisterExtension} on an
 * instance field, each test instance gets an empty cluster.
 */
public final class TenureExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final ClusterSettings settings;

    /**
     * The IDs of the running classes and tests. They can be nested or concurrent, and the last one closes the cluster.
     */
    private final Set<String> users = new HashSet<>();

    private TenureCluster cluster;

    /** Creates an extension that runs one node. */
    public TenureExtension() {
        this(1);
    }

    /** Creates an extension that runs 1 or 3 nodes. */
    public TenureExtension(int nodes) {
        this(nodes, Map.of());
    }

    /** Creates an extension with the arguments of {@link TenureCluster#start(int, Map)}. */
    public TenureExtension(int nodes, Map<String, String> settings) {
        this.settings = new ClusterSettings(nodes, settings);
    }

    /**
     * Returns the running cluster.
     *
     * @throws IllegalStateException if JUnit has not started the cluster yet, or has closed it
     */
    public synchronized TenureCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException("the test cluster is not running; annotate the extension's field with"
                    + " @RegisterExtension, and use the cluster in a test or a @BeforeEach method");
        }
        return cluster;
    }

    /** Returns the {@linkplain TenureCluster#client() shared client} of the running cluster. */
    public TenureClient client() {
        return cluster().client();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    private synchronized void enter(ExtensionContext context) {
        if (cluster == null) {
            cluster = TenureCluster.start(settings);
        } else {
            cluster.startStoppedNodes();
        }
        users.add(context.getUniqueId());
    }

    private synchronized void leave(ExtensionContext context) {
        if (users.remove(context.getUniqueId()) && users.isEmpty()) {
            TenureCluster closing = cluster;
            cluster = null;
            closing.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TenureCluster.class || type == TenureClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TenureCluster.class ? cluster() : client();
    }
}
