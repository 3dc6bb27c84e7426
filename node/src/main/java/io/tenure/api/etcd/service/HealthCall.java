package io.tenure.api.etcd.service;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.HealthCheckRequest;
import io.tenure.api.etcd.proto.HealthCheckResponse;
import io.tenure.api.etcd.proto.HealthCheckResponse.ServingStatus;
import io.tenure.api.etcd.state.LocalNode;
import java.util.function.BooleanSupplier;

/** A Check or a Watch of gRPC's health service. As in etcd, the only service's name is empty. */
final class HealthCall implements Call.Listener {
    private static final int WATCH_PERIOD_MILLIS = 1_000;

    private final LocalNode node;
    private final Call call;
    private final boolean isWatch;
    private final BooleanSupplier isServing;
    private ServingStatus sent = ServingStatus.UNKNOWN;
    private boolean isCanceled;

    HealthCall(LocalNode node, Call call, boolean isWatch, BooleanSupplier isServing) {
        this.node = node;
        this.call = call;
        this.isWatch = isWatch;
        this.isServing = isServing;
    }

    @Override
    public void onRequest(Message request) {
        boolean isKnown = ((HealthCheckRequest) request).getService().isEmpty();
        if (isKnown) {
            report();
        } else if (isWatch) {
            send(ServingStatus.SERVICE_UNKNOWN);
        } else {
            call.end(StatusCode.NOT_FOUND, "unknown service; ask for the one with an empty name");
        }
    }

    private void report() {
        if (isCanceled) {
            return;
        }
        send(isServing.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
        if (isWatch) {
            node.schedule(WATCH_PERIOD_MILLIS, this::report);
        } else {
            call.end(StatusCode.OK, "");
        }
    }

    private void send(ServingStatus status) {
        if (status != sent) {
            sent = status;
            call.send(HealthCheckResponse.newBuilder().setStatus(status).build());
        }
    }

    @Override
    public void onCancel() {
        isCanceled = true;
    }
}
