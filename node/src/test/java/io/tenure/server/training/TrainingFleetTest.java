package io.tenure.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class TrainingFleetTest {
    @Test
    void everyClientKeepsAKeyAndWrites(@TempDir Path scratch) throws Exception {
        Path directory = Files.createDirectory(scratch.resolve("Jo's files"));
        int clients = 6;
        TrainingFleet.run(directory, clients);

        List<String> entries = new ArrayList<>();
        for (int id = 0; id < 3; id++) {
            entries.addAll(Files.readAllLines(directory.resolve("logs_node_" + id + "/logs.txt")));
        }
        for (int number = 0; number < clients; number++) {
            String name = "instance-" + number + " ";
            assertThat(entries)
                    .anyMatch(entry -> entry.startsWith("KEEP services/" + name))
                    .anyMatch(entry -> entry.startsWith("SET data/" + name));
        }
    }
}
