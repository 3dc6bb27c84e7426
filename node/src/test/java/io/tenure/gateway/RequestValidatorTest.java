package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.StatusRequest;
import org.junit.jupiter.api.Test;

/** The validator exposes the key or the write of the last request only. */
final class RequestValidatorTest {
    private final RequestValidator requests = new RequestValidator(new GatewayLimits(4096, 100, 8, 4, 1000));

    @Test
    void aRequestWithoutAKeyClearsTheKeyOfThePreviousRequest() {
        requests.read(ClientGatewayTest.get(1, "bc"));

        assertThat(requests.read(ClientRequest.newBuilder()
                        .setStatus(StatusRequest.getDefaultInstance())
                        .build()))
                .isNull();
        assertThat(requests.keyRead()).isNull();
    }
}
