package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The names, defaults and ranges in {@code docs/configuration.md} are those of the parser. */
final class ConfigurationPageTest {
    private static final Path PAGE = Path.of("..", "docs", "configuration.md");
    private static final Pattern SETTING_ROW = Pattern.compile("\\| `[A-Za-z.\\[\\]]+` \\|.*");
    private static final String MEMBER = "members[].";

    private static final Map<String, String> REQUIRED = Map.of(
            "nodeId", "0",
            "clusterId", "test",
            "members[].id", "0",
            "members[].peer", "\"127.0.0.1:7100\"",
            "members[].client", "\"127.0.0.1:7200\"");

    /** The settings that are required if the file has a {@code security} group. */
    private static final Map<String, String> SECURED = with(
            with(with(REQUIRED, "security.ca", "ca.pem"), "security.certificate", "h.pem"), "security.key", "h.key");

    /** The page describes the values of these settings in words. All others have a range or a list of choices. */
    private static final Set<String> FREE_TEXT = Set.of(
            "clusterId",
            "members[].peer",
            "members[].client",
            "members[].region",
            "members[].readLeasePrefixes",
            "bindAddress",
            "dataDir",
            "placement.preferredRegion",
            "redis.bindAddress",
            "redis.databases",
            "http.bindAddress",
            "etcd.bindAddress",
            "etcd.advertiseAddress",
            "security.ca",
            "security.certificate",
            "security.key",
            "security.crl",
            "security.etcdCa",
            "security.etcdCertificate",
            "security.etcdKey",
            "security.etcdUser",
            "security.realm");

    record Row(String name, String defaultValue, String range) {}

    @Test
    void listsEverySettingOnceAndNoOther() throws IOException {
        assertThat(rows().map(Row::name)).containsExactlyInAnyOrderElementsOf(SettingsKeys.all());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void thePageStatesTheDefaultOfEachSetting(Row row) throws Exception {
        switch (row.defaultValue()) {
            case "required" ->
                assertThatThrownBy(() -> parse(without(row.name())))
                        .isInstanceOf(SettingsException.class)
                        .hasMessageContaining(row.name().replace("[]", "[0]") + " is missing");
            case "none" ->
                assertThat(valueOf(row.name())).isEqualTo(row.name().matches(".*[pP]ort") ? SettingsPorts.OFF : null);
            case "by profile" -> assertThat(profileTable().get(0)).contains(row.name());
            case "the clusterId" -> assertIsDefault(SECURED, row.name(), SECURED.get("clusterId"));
            case "by security" -> {
                assertIsDefault(REQUIRED, row.name(), "true");
                assertIsDefault(SECURED, row.name(), "false");
            }
            default -> assertIsDefault(requiredFor(row.name()), row.name(), row.defaultValue());
        }
    }

    @Test
    void statesTheDefaultsOfEveryProfile() throws IOException {
        List<List<String>> table = profileTable();
        List<String> header = table.get(0);
        List<String> profiles = new ArrayList<>();
        for (List<String> cells : table.subList(1, table.size())) {
            String profile = cells.get(0).substring("profile: ".length());
            profiles.add(profile.toUpperCase(Locale.ROOT));
            Map<String, String> plain = with(REQUIRED, "profile", profile);
            // Any explicit timing turns fast failover off and changes the default lease, which SettingsTest covers.
            Map<String, String> withLease = with(plain, "leaseMillis", cells.get(header.indexOf("leaseMillis")));
            assertThat(parse(withLease))
                    .usingRecursiveComparison()
                    .ignoringFields("source", "timing.fastFailover")
                    .isEqualTo(parse(plain));
            // The last column is a description.
            for (int column = 1; column < header.size() - 1; column++) {
                assertIsDefault(withLease, header.get(column), cells.get(column));
            }
        }
        assertThat(profiles.stream().map(Settings.Profile::valueOf))
                .containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(Settings.Profile.AUTO)));
    }

    /** The parser ends every refusal with the values that it accepts. */
    @ParameterizedTest
    @MethodSource("rowsWithRange")
    void thePageStatesTheAllowedRangeOfEachSetting(Row row) {
        assertThatThrownBy(() -> parse(with(requiredFor(row.name()), row.name(), "[wrong]")))
                .isInstanceOf(SettingsException.class)
                .hasMessageEndingWith(": " + row.range().replace(" to ", ".."));
    }

    @Test
    void theExampleIsValid() throws IOException {
        String example = Files.readString(PAGE).split("```(yaml)?", -1)[1];

        assertThat(Settings.parse("node0.yaml", example).members()).hasSize(3);
    }

    private static void assertIsDefault(Map<String, String> base, String name, String value) {
        assertThat(parse(with(base, name, value)))
                .as("%s: %s", name, value)
                .usingRecursiveComparison()
                .ignoringFields("source")
                .isEqualTo(parse(base));
    }

    /** The value of a setting that the file leaves out. */
    private static Object valueOf(String name) throws ReflectiveOperationException {
        Object value = parse(requiredFor(name));
        for (String part : name.replace(MEMBER, "self.").split("\\.", -1)) {
            Object group = value instanceof Optional<?> optional ? optional.orElseThrow() : value;
            value = group.getClass().getMethod(part).invoke(group);
        }
        return value;
    }

    private static Map<String, String> with(Map<String, String> base, String name, String value) {
        Map<String, String> values = new LinkedHashMap<>(base);
        values.put(name, value);
        return values;
    }

    private static Map<String, String> requiredFor(String name) {
        return name.startsWith("security.") ? SECURED : REQUIRED;
    }

    private static Map<String, String> without(String name) {
        Map<String, String> values = new LinkedHashMap<>(requiredFor(name));
        values.remove(name);
        return values;
    }

    /** Parses the settings of a cluster with one member, given by their dotted names. */
    private static Settings parse(Map<String, String> values) {
        List<String> member = new ArrayList<>();
        StringBuilder security = new StringBuilder();
        StringBuilder yaml = new StringBuilder();
        values.forEach((name, value) -> {
            if (name.startsWith(MEMBER)) {
                member.add(name.substring(MEMBER.length()) + ": " + value);
            } else if (name.startsWith("security.")) {
                security.append(security.isEmpty() ? "security:\n" : "")
                        .append(name.replace("security.", "  ") + ": " + value + "\n");
            } else {
                yaml.append(name.replace(".", ":\n  ") + ": " + value + "\n");
            }
        });
        return Settings.parse(
                "node0.yaml", yaml.toString() + security + "members: [{" + String.join(", ", member) + "}]\n");
    }

    static Stream<Row> rows() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .filter(SETTING_ROW.asMatchPredicate())
                .map(ConfigurationPageTest::cells)
                .map(cells -> new Row(cells.get(0), cells.get(1), cells.get(2)));
    }

    static Stream<Row> rowsWithRange() throws IOException {
        return rows().filter(row -> !FREE_TEXT.contains(row.name()));
    }

    /** The header, and a row for each profile. */
    private static List<List<String>> profileTable() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| Profile |") || line.startsWith("| `profile: "))
                .map(ConfigurationPageTest::cells)
                .toList();
    }

    private static List<String> cells(String line) {
        return Arrays.stream(line.substring(1).split("\\|"))
                .map(cell -> cell.replace("`", "").strip())
                .toList();
    }
}
