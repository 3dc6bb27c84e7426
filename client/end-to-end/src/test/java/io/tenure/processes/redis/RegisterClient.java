package io.tenure.processes.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.history.Operation;
import io.tenure.history.Operation.Kind;
import io.tenure.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** Sends SETs and GETs on a few shared keys. It also sets unique keys, where no later write can hide a lost one. */
final class RegisterClient extends PipelineClient {
    private static final int SHARED_KEYS = 4;

    private final String name;
    private final int pipelineMax;
    private final boolean sharesKeys;
    private final SplittableRandom random = new SplittableRandom();
    private final List<Operation> operations = new ArrayList<>();
    private long written;

    RegisterClient(String name, int port, int pipelineMax, boolean sharesKeys) {
        super(port);
        this.name = name;
        this.pipelineMax = pipelineMax;
        this.sharesKeys = sharesKeys;
    }

    @Override
    List<String[]> next() {
        List<String[]> commands = new ArrayList<>();
        for (int left = 1 + random.nextInt(pipelineMax); left > 0; left--) {
            String shared = "shared-" + random.nextInt(SHARED_KEYS);
            String value = name + "-" + ++written;
            if (!sharesKeys || random.nextInt(4) == 0) {
                commands.add(new String[] {"SET", value, value});
            } else if (random.nextInt(3) == 0) {
                commands.add(new String[] {"SET", shared, value});
            } else {
                commands.add(new String[] {"GET", shared});
            }
        }
        return commands;
    }

    @Override
    void record(List<String[]> commands, List<RecordedReply> responses) {
        List<Operation> pipeline = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            pipeline.add(operation(name, commands.get(i), responses.get(i)));
        }
        checkOrder(pipeline);
        operations.addAll(pipeline);
    }

    /**
     * Checks that a GET sees no SET of its own pipeline except the last one before it. The linearizability checker
     * cannot, because it treats them as concurrent.
     */
    private static void checkOrder(List<Operation> pipeline) {
        Set<String> sent = new HashSet<>();
        pipeline.stream().filter(one -> one.kind() == Kind.WRITE).forEach(write -> sent.add(write.value()));
        Map<String, String> latest = new HashMap<>();
        for (Operation one : pipeline) {
            if (one.outcome() != Outcome.OK) {
                return;
            }
            if (one.kind() == Kind.WRITE) {
                latest.put(one.key(), one.value());
            } else if (sent.contains(one.value())) {
                assertThat(one.value()).as("order in %s", pipeline).isEqualTo(latest.get(one.key()));
            }
        }
    }

    static Operation operation(String client, String[] command, RecordedReply response) {
        Outcome outcome = response.outcome();
        boolean isRead = command[0].equals("GET");
        if (!isRead && outcome == Outcome.OK) {
            assertThat(response.text()).isEqualTo("+OK");
        }
        String found = isRead && outcome == Outcome.OK ? response.value() : null;
        return new Operation(
                command[1],
                isRead ? Kind.READ : Kind.WRITE,
                isRead ? found : command[2],
                response.invoke(),
                outcome == Outcome.UNKNOWN ? Operation.NEVER : response.returned(),
                outcome,
                client);
    }

    /** Call this only after the client has stopped. */
    List<Operation> operations() {
        return operations;
    }
}
