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

/**
 * Checks the JIT compiler directives, whose mistakes are easy to miss: the JVM reports a syntax error only in its
 * response text, and ignores a method name that matches nothing.
 */
final class CompilerDirectivesTest {
    private static final Pattern METHOD_OF_ONE_CLASS = Pattern.compile("\"-((?:io|com|org)/[\\w/]+)\\.([\\w*]+)\"");

    @Test
    void theJvmAcceptsTheCompilerDirectives() throws Exception {
        assertThat(CompilerDirectives.add()).isEqualTo("2 compiler directives added");
    }

    @Test
    void directivesThatTheJvmRejectsCauseAnError() {
        assertThatThrownBy(() -> CompilerDirectives.add("[{ unknownKey: 1 }]".getBytes(UTF_8)))
                .hasMessageStartingWith("the JVM rejected the compiler directives");
    }

    @Test
    void eachMethodInTheCompilerDirectivesExists() throws IOException, ClassNotFoundException {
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
