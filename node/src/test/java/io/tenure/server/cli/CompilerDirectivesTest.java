package io.tenure.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The JVM reports a syntax error only in its response, and ignores a name that matches nothing. */
final class CompilerDirectivesTest {
    private static final Pattern METHOD_OF_ONE_CLASS = Pattern.compile("\"-((?:io|com|org)/[\\w/]+)\\.([\\w*]+)\"");

    @Test
    void theJvmAcceptsThem() throws Exception {
        assertThat(CompilerDirectives.add()).isEqualTo("2 compiler directives added");
    }

    @Test
    void aRejectionIsAnError() {
        assertThatThrownBy(() -> CompilerDirectives.add("[{ unknownKey: 1 }]".getBytes(UTF_8)))
                .hasMessageStartingWith("the JVM rejected the compiler directives");
    }

    @Test
    void eachNamedMethodExists() throws IOException, ClassNotFoundException {
        List<MatchResult> named;
        try (InputStream text = CompilerDirectives.class.getResourceAsStream(CompilerDirectives.RESOURCE)) {
            named = METHOD_OF_ONE_CLASS
                    .matcher(new String(text.readAllBytes(), UTF_8))
                    .results()
                    .toList();
        }

        assertThat(named).isNotEmpty();
        for (MatchResult each : named) {
            Class<?> type = Class.forName(
                    each.group(1).replace('/', '.'), false, getClass().getClassLoader());
            assertThat(type.getDeclaredMethods())
                    .as(each.group())
                    .extracting(Method::getName)
                    .anyMatch(name -> name.matches(each.group(2).replace("*", ".*")));
        }
    }
}
