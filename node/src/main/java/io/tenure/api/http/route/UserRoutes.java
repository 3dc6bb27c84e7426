package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Json;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.protocol.Spans;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.security.User;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Serves {@code /whoami} and {@code /users} from the users that this node has applied, so neither needs a leader. */
final class UserRoutes {
    private static final String VERSION = TenureVersion.current();

    private UserRoutes() {}

    static Response whoAmI(ReplicaBridge node, Request request, Caller caller) {
        request.allow();
        Access access = node.access();
        Identity identity = caller.identity();
        User user = identity.kind() == Identity.Kind.USER ? access.users().of(identity) : null;
        UserRecord rights = user == null ? UserRecord.getDefaultInstance() : user.record();
        boolean hasAllKeys =
                access.refusal(identity, visitor -> visitor.writesRange(Spans.ofPrefix(ByteString.EMPTY))) == null;
        List<ByteString> write = hasAllKeys ? List.of(ByteString.EMPTY) : rights.getWritePrefixesList();
        List<ByteString> read = hasAllKeys
                ? write
                : Stream.concat(rights.getReadPrefixesList().stream(), write.stream())
                        .distinct()
                        .toList();
        return Response.json(HttpResponseStatus.OK, json -> {
            json.writeStringProperty("cluster", node.cluster().clusterId());
            json.writeNumberProperty("node", node.cluster().nodeId());
            json.writeStringProperty("version", VERSION);
            json.writeBooleanProperty("secured", identity.kind() != Identity.Kind.UNSECURED);
            json.writeStringProperty(
                    "kind", identity.usesTls() ? identity.kind().name().toLowerCase(Locale.ROOT) : "anonymous");
            json.writeStringProperty("user", identity.user().isEmpty() ? null : identity.user());
            json.writeBooleanProperty("monitor", access.refusal(identity, Needs.of(Privilege.MONITOR)) == null);
            json.writeBooleanProperty("admin", access.refusal(identity, Needs.of(Privilege.ADMIN)) == null);
            json.writeBooleanProperty("manageUsers", access.refusal(identity, Needs.of(Privilege.USERS)) == null);
            writePrefixes(json, "read", read);
            writePrefixes(json, "write", write);
        });
    }

    static Response list(ReplicaBridge node, Request request, Caller caller) {
        request.allow();
        // Check the right here, because a port without security skips the usual check, yet its callers may not list
        // users.
        Refusal refusal = node.access().check(caller, Route.USERS.path(), Route.USERS.needs(request));
        if (refusal != null) {
            throw HttpException.of(refusal);
        }
        node.access().audit().allowed(caller, "USERS list");
        return Response.json(HttpResponseStatus.OK, json -> {
            json.writeArrayPropertyStart("users");
            for (User user : node.access().users().all()) {
                UserRecord record = user.record();
                json.writeStartObject();
                json.writeStringProperty("name", record.getName());
                json.writeBooleanProperty("admin", record.getAdmin());
                json.writeBooleanProperty("monitor", record.getMonitor());
                writePrefixes(json, "read", record.getReadPrefixesList());
                writePrefixes(json, "write", record.getWritePrefixesList());
                json.writeNumberProperty("tokens", record.getTokenHashesCount());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void writePrefixes(JsonGenerator json, String name, List<ByteString> prefixes) {
        json.writeArrayPropertyStart(name);
        for (ByteString prefix : prefixes) {
            json.writeStartObject();
            Json.writeBytes(json, "prefix", prefix);
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
