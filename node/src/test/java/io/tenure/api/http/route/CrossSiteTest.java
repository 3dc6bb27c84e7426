package io.tenure.api.http.route;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.tenure.api.http.connection.Request;
import io.tenure.cluster.ClusterView;
import io.tenure.protocol.HostPort;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Writes from a browser to a node without TLS that listens beyond loopback. */
final class CrossSiteTest {
    private static final ClusterView CLUSTER =
            new ClusterView("test", 0, new TreeMap<>(Map.of(0, new HostPort("db1.example", 1))));

    /** {@code site} is null for a page without HTTPS, because browsers then send no Sec-Fetch-Site. */
    private static void write(String host, String origin, String site) {
        HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/keys/a");
        head.headers().set("Host", host).set("Origin", origin);
        if (site != null) {
            head.headers().set("Sec-Fetch-Site", site);
        }
        CrossSite.checkWrite(Request.of(head), new Caller(Caller.Port.HTTP, "test", Identity.UNSECURED), CLUSTER);
    }

    @Test
    void aPageBehindAnHttpsProxyMayWriteUnderAnyHostName() {
        assertThatCode(() -> write("kv.example", "https://kv.example", "same-origin"))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> write("kv.example", "https://other.example", "cross-site"))
                .hasMessageContaining("another site");
    }

    @Test
    void aPageWithoutHttpsMayWriteOnlyUnderAHostNameThatNoOtherSiteCanOwn() {
        for (String host : new String[] {"db1.example:7280", "db2:7280", "192.0.2.1:7280", "[2001:db8::1]:7280"}) {
            assertThatCode(() -> write(host, "http://" + host, null)).as(host).doesNotThrowAnyException();
        }
        assertThatThrownBy(() -> write("other.example:7280", "http://other.example:7280", null))
                .hasMessageContaining("a browser may write only through");
    }
}
