package io.tenure.api.etcd.service;

import com.google.protobuf.StringValue;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.function.Supplier;

/**
 * The node's metrics, which need the same rights as on the HTTP port.
 *
 * @param isOpen whether they need no identity ({@code security.openMetrics})
 * @param text returns them in Prometheus' format, without blocking
 */
public record MetricsPage(boolean isOpen, Supplier<String> text) {
    private static final Needs MONITOR = Needs.of(Privilege.MONITOR);

    /** It waits for no other node, because metrics matter most when a node is cut off. */
    Call.Listener serve(Call call, Rights rights) {
        return request -> {
            if (isOpen || rights.check(call.caller(), EtcdMethod.METRICS, MONITOR)) {
                call.send(StringValue.of(text.get()));
                call.end(StatusCode.OK, "");
            } else {
                call.end(StatusCode.PERMISSION_DENIED, EtcdException.denied().getMessage());
            }
        };
    }
}
