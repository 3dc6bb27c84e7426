package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Subcommand;
import io.tenure.client.BusiestClients;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import tools.jackson.core.JsonGenerator;

@Command(
        name = "clients",
        description = {
            "Show the clients that cause the most load.",
            "It lists up to 20 by address, user and port, over all nodes and the last 5 to 10 seconds. The sample is a recent"
                    + " operation with its key, prefix or pattern. It needs the admin role."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv clients", "  kv clients -o json"})
public final class ClientsCommand extends Subcommand {
    private static final List<String> COLUMNS =
            List.of("ADDRESS", "USER", "PORT", "NODES", "CONNECTIONS", "REQUESTS/S", "KIB/S", "REFUSED/S", "SAMPLE");

    @Override
    public Integer call() {
        BusiestClients busiest = kv.client().busiestClients();
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> write(json, busiest));
        } else {
            Answers.printRows(
                    kv.out(),
                    Stream.concat(Stream.of(COLUMNS), busiest.clients().stream().map(ClientsCommand::row))
                            .toList());
        }
        busiest.missing().forEach(node -> kv.warn("the list lacks the clients of " + node));
        return ExitCode.DONE;
    }

    private static List<String> row(BusiestClients.Client client) {
        return List.of(
                client.address(),
                client.user().isEmpty() ? "-" : client.user(),
                client.port(),
                client.nodes().stream().map(String::valueOf).collect(Collectors.joining(",")),
                String.valueOf(client.connections()),
                rate(client.requestsPerSecond()),
                rate(client.bytesPerSecond() / 1024),
                rate(client.refusalsPerSecond()),
                client.sample());
    }

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%.0f", perSecond);
    }

    private static void write(JsonGenerator json, BusiestClients busiest) {
        json.writeArrayPropertyStart("missing");
        for (String node : busiest.missing()) {
            json.writeString(node);
        }
        json.writeEndArray();
        json.writeArrayPropertyStart("clients");
        for (BusiestClients.Client client : busiest.clients()) {
            json.writeStartObject();
            json.writeStringProperty("address", client.address());
            json.writeStringProperty("user", client.user());
            json.writeStringProperty("port", client.port());
            json.writeArrayPropertyStart("nodes");
            for (int id : client.nodes()) {
                json.writeNumber(id);
            }
            json.writeEndArray();
            json.writeNumberProperty("connections", client.connections());
            json.writeNumberProperty("requestsPerSecond", client.requestsPerSecond());
            json.writeNumberProperty("bytesPerSecond", client.bytesPerSecond());
            json.writeNumberProperty("refusalsPerSecond", client.refusalsPerSecond());
            json.writeStringProperty("sample", client.sample());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
