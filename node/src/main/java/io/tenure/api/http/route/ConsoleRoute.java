package io.tenure.api.http.route;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.api.http.console.ConsoleFile;
import java.util.Map;

/**
 * Serves {@code /ui/}. The files contain nothing about the cluster, so they need no identity, and no node that is
 * serving.
 */
final class ConsoleRoute {
    private ConsoleRoute() {}

    /**
     * Only a browser is redirected from {@code /}. Other clients get the list of paths there. Some of them accept
     * {@code text/html} by default, but only browsers ask for XHTML.
     */
    static boolean matches(Request request) {
        String path = request.path();
        return path.startsWith(ConsoleFile.HOME)
                || path.equals("/ui")
                || (path.equals("/") && request.header("Accept").orElse("").contains("application/xhtml+xml"));
    }

    static Response serve(Request request) {
        if (!request.path().startsWith(ConsoleFile.HOME)) {
            // The address is relative, so that it also works below the path of a proxy.
            return Response.text(HttpResponseStatus.FOUND, "The console is at " + ConsoleFile.HOME + "\n")
                    .with("location", "." + ConsoleFile.HOME);
        }
        ConsoleFile file = ConsoleFile.at(request.path())
                .orElseThrow(() -> HttpException.of(
                        HttpResponseStatus.NOT_FOUND, "no such file; the console is at " + ConsoleFile.HOME));
        Response response = new Preconditions(request).isKnown(file.checksum())
                ? Response.notModified()
                : new Response(HttpResponseStatus.OK, file.contentType(), file.content(), Map.of());
        return response.with("etag", "\"" + file.checksum() + "\"")
                .with("content-security-policy", ConsoleFile.SECURITY_POLICY)
                .with("cross-origin-opener-policy", "same-origin")
                .with("referrer-policy", "no-referrer");
    }
}
