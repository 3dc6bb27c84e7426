package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void keysAndValuesGetTheHeapThatOtherBudgetsLeave() {
        MemoryBounds small = new HeapBudget(128 * MIB, 0, 0).forReplica(1, 16 * MIB);
        assertThat(small.dataBytesMax()).isBetween(48 * MIB, 64 * MIB);
        assertThat(small.heldBytesMax()).isEqualTo(96 * MIB);
        assertThat(new HeapBudget(4096 * MIB, 0, 0).forReplica(1, 16 * MIB).dataBytesMax())
                .isGreaterThan(2600 * MIB);
        assertThat(new HeapBudget(64 * MIB, 0, 0).forReplica(1, 64 * MIB).dataBytesMax())
                .as("limits that leave nothing")
                .isEqualTo(16 * MIB);
    }

    private static MemoryBounds boundsIn1024Mib(String more) {
        String text = more + "\nnodeId: 0\nclusterId: test\nmembers: [{id: 0, peer: 'n:1', client: 'n:2'}]";
        return new HeapBudget(1024 * MIB, 0, 0).forReplica(1, Settings.parse("node.yaml", text));
    }

    @Test
    void onlyTheEtcdPortTakesMemoryForPastVersionsFromTheData() {
        MemoryBounds without = boundsIn1024Mib("etcd: {versionBytesMax: 100 MiB}");
        assertThat(without).isEqualTo(new HeapBudget(1024 * MIB, 0, 0).forReplica(1, 16 * MIB));
        MemoryBounds with = boundsIn1024Mib("etcd: {port: 3}");
        assertThat(with.versionBytesMax()).isEqualTo(64 * MIB);
        assertThat(with.dataBytesMax()).isEqualTo(without.dataBytesMax() - 64 * MIB);
        assertThat(with.heldBytesMax()).isEqualTo(without.heldBytesMax() - 64 * MIB);
        assertThat(boundsIn1024Mib("etcd: {port: 3, versionBytesMax: 100 MiB}").dataBytesMax())
                .isEqualTo(without.dataBytesMax() - 100 * MIB);
        assertThatThrownBy(() -> boundsIn1024Mib("etcd: {port: 3, versionBytesMax: 342 MiB}"))
                .hasMessageContainingAll("node.yaml:1: etcd.versionBytesMax", "up to 341 MiB", "-Xmx");
    }

    @Test
    void replicasShareTheHeapEqually() {
        assertThat(new HeapBudget(512 * MIB, 0, 0).forReplica(2, 16 * MIB))
                .isEqualTo(new HeapBudget(256 * MIB, 0, 0).forReplica(1, 16 * MIB));
    }

    @Test
    void aRequestQueueLargerThanTheDirectMemoryIsRefused() {
        Settings settings = Settings.parse(
                "node.yaml",
                "nodeId: 0\nclusterId: test\nmembers: [{id: 0, peer: 'n:1', client: 'n:2'}]\nlimits: {valueBytesMax: 8 MiB}");
        new HeapBudget(256 * MIB, 256 * MIB, 0).requireRoomForQueue(settings);
        assertThatThrownBy(() -> new HeapBudget(64 * MIB, 64 * MIB, 0).requireRoomForQueue(settings))
                .hasMessageContainingAll("node.yaml:4", "128 MiB", "only 64 MiB", "-Xmx");
    }

    @Test
    void aJvmWithoutTheOptionsOfHotSpotGetsTheDefaults() {
        HeapBudget defaults = new HeapBudget(MIB, MIB, 0);
        assertThat(HeapBudget.of(MIB, () -> null)).isEqualTo(defaults);
        for (RuntimeException refusal : List.of(new IllegalArgumentException(), new UnsupportedOperationException())) {
            HotSpotDiagnosticMXBean jvm = (HotSpotDiagnosticMXBean) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {HotSpotDiagnosticMXBean.class},
                    (proxy, method, arguments) -> {
                        throw refusal;
                    });
            assertThat(HeapBudget.of(MIB, () -> jvm)).isEqualTo(defaults);
        }
    }
}
