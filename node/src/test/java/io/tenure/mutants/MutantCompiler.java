package io.tenure.mutants;

import java.io.Closeable;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Compiles mutated sources against the class path of this JVM. It keeps the jars open, which saves most of the time.
 */
final class MutantCompiler implements Closeable {
    private static final List<String> OPTIONS =
            List.of("-g", "-parameters", "-nowarn", "-proc:none", "-implicit:none", "-sourcepath", "");

    private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8);

    /**
     * Writes the classes to a directory. Throws an {@link IllegalArgumentException} with javac's errors if there are
     * any.
     */
    void compile(Map<Path, String> sources, Path classes) throws IOException {
        files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(Files.createDirectories(classes)));
        List<JavaFileObject> units = sources.entrySet().stream()
                .map(source -> inMemory(source.getKey(), source.getValue()))
                .toList();
        StringWriter errors = new StringWriter();
        if (!javac.getTask(errors, files, null, OPTIONS, null, units).call()) {
            throw new IllegalArgumentException("the mutant does not compile:\n" + errors);
        }
    }

    private static JavaFileObject inMemory(Path file, String text) {
        return new SimpleJavaFileObject(file.toUri(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
