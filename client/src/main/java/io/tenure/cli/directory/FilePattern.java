package io.tenure.cli.directory;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A pattern with {@code *}, {@code **} and {@code ?}. As in .gitignore, one without a slash applies at any depth, and
 * one that matches a directory covers all below it. The JDK's matcher would depend on the locale.
 */
record FilePattern(String text, Pattern regex) {
    static FilePattern of(String glob) {
        String text = glob.replaceAll("^\\.?/|/$", "");
        if (text.isEmpty() || text.contains("[") || text.contains("{")) {
            throw new IllegalArgumentException("'" + glob + "' is not a path with the wildcards *, ** and ?");
        }
        Map<String, String> wildcards = Map.of("**/", "(.*/)?", "**", ".*", "*", "[^/]*", "?", "[^/]");
        String regex = Pattern.compile("\\*\\*/?|[*?]|[^*?]+")
                .matcher(text)
                .results()
                .map(part -> wildcards.getOrDefault(part.group(), Pattern.quote(part.group())))
                .collect(Collectors.joining("", glob.matches(".*/.+") ? "" : "(.*/)?", "(/.*)?"));
        return new FilePattern(text, Pattern.compile(regex, Pattern.DOTALL));
    }

    boolean covers(String name) {
        return regex.matcher(name).matches();
    }
}
