package io.tenure.cli.security;

import io.tenure.client.security.Rights;
import io.tenure.client.security.User;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Formats users as a table or as JSON. */
public final class UserTable {
    private static final List<String> COLUMNS = List.of("USER", "ROLES", "READ", "WRITE", "TOKENS");

    private UserTable() {}

    /** Returns the headings, followed by one row for each user. */
    public static List<List<String>> rows(List<User> users) {
        return Stream.concat(Stream.of(COLUMNS), users.stream().map(UserTable::row))
                .toList();
    }

    private static List<String> row(User user) {
        Rights rights = user.rights();
        UnaryOperator<String> shown =
                prefix -> prefix.isEmpty() ? "(all keys)" : "'" + OneLine.of(prefix, Limits.KEY_BYTES_MAX) + "'";
        return List.of(
                user.name(),
                cell(Stream.of(
                                rights.admin() ? "admin" : "",
                                rights.monitor() ? "monitor" : "",
                                rights.scripts() ? "scripts" : "")
                        .filter(role -> !role.isEmpty())),
                cell(rights.readPrefixes().stream().map(shown)),
                cell(rights.writePrefixes().stream().map(shown)),
                cell(user.tokenIds().stream()));
    }

    private static String cell(Stream<String> items) {
        List<String> all = items.toList();
        return all.isEmpty() ? "-" : String.join(",", all);
    }

    /** Writes the fields of one user into a JSON object. */
    public static void write(JsonGenerator json, User user) {
        json.writeStringProperty("name", user.name());
        json.writeBooleanProperty("admin", user.rights().admin());
        json.writeBooleanProperty("monitor", user.rights().monitor());
        json.writeBooleanProperty("scripts", user.rights().scripts());
        writeArray(json, "read", user.rights().readPrefixes());
        writeArray(json, "write", user.rights().writePrefixes());
        writeArray(json, "tokenIds", user.tokenIds());
    }

    private static void writeArray(JsonGenerator json, String name, List<String> items) {
        json.writeArrayPropertyStart(name);
        for (String item : items) {
            json.writeString(item);
        }
        json.writeEndArray();
    }
}
