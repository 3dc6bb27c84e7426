package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.server.ClusterWithPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a node serves the console's files. bench/console.sh tests the console itself, in a browser. */
@Tag("full")
final class ConsoleRouteTest {
    private static final Path SOURCE = Path.of("src/main/resources/io/tenure/api/http/console");

    @TempDir
    private static Path directory;

    private static ClusterWithPorts cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new ClusterWithPorts(directory, 1, "");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String ask(String line, String headers) throws IOException {
        return RawHttp.exchange(cluster.httpPort(0), line + " HTTP/1.1\r\n" + headers + "\r\n");
    }

    private static List<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void everySourceFileAndEveryLibraryOfThePageIsServed() throws IOException {
        List<String> libraries = found("\"(vendor/[^\"]+)\"", ask("GET /ui/", ""));
        assertThat(libraries).isNotEmpty();
        try (Stream<Path> files = Files.walk(SOURCE)) {
            Stream<String> sources = files.filter(Files::isRegularFile)
                    .map(file -> SOURCE.relativize(file).toString().replace('\\', '/'));
            for (String name : Stream.concat(sources, libraries.stream()).toList()) {
                assertThat(ask("HEAD /ui/" + name, "")).as(name).startsWith("HTTP/1.1 200 ");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/ui/, text/html; charset=utf-8",
        "/ui/app.js?v=2, text/javascript; charset=utf-8",
        "/ui/styles/base.css, text/css; charset=utf-8",
        "/ui/logo.svg, image/svg+xml"
    })
    void aFileIsServedWithItsContentTypeAndAStrictContentSecurityPolicy(String path, String type) throws IOException {
        assertThat(ask("HEAD " + path, ""))
                .contains("content-type: " + type + "\r\n", "x-content-type-options: nosniff\r\n")
                .contains("content-security-policy: default-src 'none'; script-src 'self';", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void anUnchangedFileIsNotSentAgain() throws IOException {
        String known =
                "If-None-Match: " + found("etag: (\\S+)", ask("HEAD /ui/", "")).get(0) + "\r\n";
        // A browser copies the headers of a 304 to its stored page, so the 304 must carry the page's
        // Content-Security-Policy.
        assertThat(ask("GET /ui/", known))
                .startsWith("HTTP/1.1 304 ")
                .contains("script-src 'self'")
                .endsWith("\r\n\r\n");
        assertThat(ask("GET /ui/app.js", known)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void onlyBrowsersAreRedirectedFromTheRoot() throws IOException {
        assertThat(List.of(ask("GET /ui", ""), ask("GET /", "Accept: text/html,application/xhtml+xml,*/*;q=0.8\r\n")))
                .allSatisfy(response ->
                        assertThat(response).startsWith("HTTP/1.1 302 ").contains("location: ./ui/\r\n"));
        assertThat(ask("GET /", "Accept: */*\r\n")).startsWith("HTTP/1.1 200 ").contains(" /ui/");
        // Java's HttpURLConnection sends this by default.
        assertThat(ask("GET /", "Accept: text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2\r\n"))
                .startsWith("HTTP/1.1 200 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing.js", "views", "views/", "/app.js", "views/../app.js", "ConsoleFile.class", "%00"})
    void unknownConsolePathsReturn404(String name) throws IOException {
        assertThat(ask("GET /ui/" + name, "")).startsWith("HTTP/1.1 404 ").contains("the console is at /ui/");
    }
}
