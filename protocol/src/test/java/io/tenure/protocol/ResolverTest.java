package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ResolverTest {
    private static final HostPort NODE = new HostPort("node0", 7200);

    private final FakeDns dns = new FakeDns();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void close() {
        dns.close();
        timer.shutdownNow();
    }

    @Test
    void aNameThatHasNeverResolvedBlamesDns() {
        dns.answer();
        Resolver.Answer answer = resolve(NODE).join();
        assertThat(answer.addresses()).isEmpty();
        assertThat(answer.whyEmpty()).isEqualTo("unknown host: DNS has no address for node0, or does not respond");
    }

    @Test
    void theLastAddressesOutliveAFailureAndANewAnswerReplacesThem() {
        assertThat(resolve(NODE).join().remark()).isEmpty();
        dns.answer();
        assertThat(resolve(NODE).join().addresses())
                .containsExactly(new InetSocketAddress(InetAddress.getLoopbackAddress(), 7200));
        awaitAnswer("127.0.0.1", "DNS has no address for node0, or does not respond");
        dns.answer("127.0.0.2");
        awaitAnswer("127.0.0.2", "");
    }

    @Test
    void aSlowLookupIsSharedAndItsLateAnswerIsKept() {
        dns.hang();
        CompletableFuture<Resolver.Answer> first = resolve(NODE);
        assertThat(dns.resolver.await(NODE, Duration.ofMillis(1)).whyEmpty()).contains("lookup of node0 is slow");
        assertThat(first).isNotDone();
        assertThat(dns.lookups).hasValue(1);
        dns.answer("127.0.0.2");
        first.join();

        dns.hang();
        long startNanos = System.nanoTime();
        Resolver.Answer stale = resolve(NODE).join();
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(250));
        assertThat(stale.addresses()).containsExactly(new InetSocketAddress("127.0.0.2", 7200));
        assertThat(stale.remark()).contains("last known address", "is slow");
        assertThat(resolve(NODE))
                .as("the wait counts from the start of the lookup")
                .isDone();
    }

    @Test
    void aLackOfThreadsEndsWithTheLack() {
        resolve(NODE).join();
        dns.allowThreads(false);
        awaitAnswer("127.0.0.1", "no thread could be started for the DNS lookup of node0");
        dns.allowThreads(true);
        awaitAnswer("127.0.0.1", "");
    }

    @Test
    void aNumericAddressNeedsNoLookup() {
        assertThat(resolve(new HostPort("::1", 7200))).isDone();
        assertThat(dns.lookups).hasValue(0);
    }

    @Test
    void onlyTheNamesInRecentUseAreKept() {
        HostPort unused = new HostPort("unused", 1);
        resolve(unused).join();
        for (int i = 0; i < Resolver.NAMES_MAX; i++) {
            resolve(new HostPort("host" + i, 1)).join();
            resolve(NODE).join();
        }
        dns.allowThreads(false);
        assertThat(resolve(NODE).join().addresses()).isNotEmpty();
        assertThat(resolve(unused).join().addresses()).isEmpty();
    }

    private CompletableFuture<Resolver.Answer> resolve(HostPort address) {
        return dns.resolver.resolve(address, timer);
    }

    /** On a busy machine, a lookup may be late. The test's timeout ends the wait. */
    private void awaitAnswer(String address, String problem) {
        Resolver.Answer wanted = new Resolver.Answer(List.of(new InetSocketAddress(address, 7200)), problem);
        while (!resolve(NODE).join().equals(wanted)) {
            assertThat(Thread.interrupted())
                    .as("timeout while waiting for %s", wanted)
                    .isFalse();
        }
    }
}
