package io.tenure.testkit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The size and the settings that a test asks for. The nodes validate the values. */
record ClusterSettings(int nodes, Map<String, String> settings) {
    private static final Pattern NAME = Pattern.compile("\\w+(\\.\\w+)?");
    private static final Pattern RESERVED = Pattern.compile(
            "(nodeId|members|dataDir|bindAddress|security)(\\..*)?|(redis|http)\\.(port|clusterPort|bindAddress|optional)"
                    + "|etcd\\.(bindAddress|advertiseAddress|optional)");
    private static final Set<String> GROUPS_WITH_PORTS = Set.of("redis", "http", "etcd");
    private static final String ETCD_PORT = "etcd.port";

    ClusterSettings {
        if (nodes != 1 && nodes != 3) {
            throw new IllegalArgumentException("a test cluster has 1 or 3 nodes, not " + nodes);
        }
        settings = Map.copyOf(settings);
        for (String name : settings.keySet()) {
            if (!NAME.matcher(name).matches() || GROUPS_WITH_PORTS.contains(name)) {
                throw new IllegalArgumentException("\"" + name
                        + "\" is not the name of a setting; write a name such as logLevel or redis.databases");
            }
            if (RESERVED.matcher(name).matches()) {
                throw new IllegalArgumentException("remove the setting " + name
                        + "; the test kit chooses the addresses and directories, and runs nodes without security");
            }
        }
        if (!Set.of("auto", "none").contains(settings.getOrDefault(ETCD_PORT, "auto"))) {
            throw new IllegalArgumentException("set etcd.port to auto or none, not to " + settings.get(ETCD_PORT)
                    + "; the test kit chooses free ports");
        }
    }

    boolean hasEtcdPort() {
        return !"none".equals(settings.get(ETCD_PORT));
    }

    /** Returns the settings file of one node. */
    String yaml(int id, List<NodePorts> ports) {
        StringJoiner members = new StringJoiner(", ", "[", "]");
        for (int member = 0; member < nodes; member++) {
            String peer = NodePorts.address(ports.get(member).peer());
            String client = NodePorts.address(ports.get(member).client());
            members.add("{id: " + member + ", peer: '" + peer + "', client: '" + client + "'}");
        }
        Map<String, Object> all = new TreeMap<>(settings);
        all.putIfAbsent("clusterId", "test");
        all.putIfAbsent("profile", "lan");
        all.put("nodeId", id);
        all.put("members", members);
        all.put("dataDir", "data");
        all.put("redis.port", ports.get(id).redis());
        all.put("redis.clusterPort", ports.get(id).redisCluster());
        all.put("http.port", ports.get(id).http());
        all.compute(ETCD_PORT, (name, value) -> hasEtcdPort() ? ports.get(id).etcd() : null);
        return nest(all);
    }

    private static String nest(Map<String, Object> sortedSettings) {
        StringBuilder yaml = new StringBuilder();
        String group = "";
        for (Map.Entry<String, Object> setting : sortedSettings.entrySet()) {
            String[] name = setting.getKey().split("\\.", 2);
            if (name.length == 2 && !name[0].equals(group)) {
                group = name[0];
                yaml.append(group).append(":\n");
            }
            yaml.append(name.length == 2 ? "  " + name[1] : name[0]).append(":\n");
            yaml.append(setting.getValue().toString().indent(4));
        }
        return yaml.toString();
    }
}
