package io.tenure.manual;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The texts in the main code of the product, as the JDK's parser finds them. The parser joins adjacent literals, so it
 * does not matter where a message is wrapped.
 *
 * @param literals all string literals
 */
record ProductTexts(List<Text> literals) {

    /** A text, with its file relative to the root of the repository. */
    record Text(String file, String content) {}

    static final ProductTexts ALL =
            parse(Repository.files("(protocol|client|client/testkit|node)/src/main/java/.*\\.java"));

    private static ProductTexts parse(List<String> names) {
        ProductTexts texts = new ProductTexts(new ArrayList<>());
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            List<Path> paths = names.stream().map(Repository.ROOT::resolve).toList();
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(paths));
            for (CompilationUnitTree unit : task.parse()) {
                Path path = Repository.ROOT.relativize(files.asPath(unit.getSourceFile()));
                texts.collect(unit, path.toString().replace('\\', '/'));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return texts;
    }

    private void collect(CompilationUnitTree unit, String file) {
        new TreePathScanner<Void, Void>() {
            @Override
            public Void scan(Tree tree, Void unused) {
                if (tree instanceof LiteralTree literal && literal.getValue() instanceof String value) {
                    literals.add(new Text(file, value));
                }
                return super.scan(tree, null);
            }
        }.scan(new TreePath(unit), null);
    }
}
