package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code etcd-addresses.txt}: the etcd ports that the other members last announced, in lines such as {@code node 2
 * db2:2379}. A node runs without it. Not thread-safe.
 */
public final class EtcdAddressFile {
    static final String NAME = "etcd-addresses.txt";
    private static final Pattern LINE = Pattern.compile("node (\\d{1,9}) (\\S+)\n");

    private final ChecksummedFile file;

    public EtcdAddressFile(Disk disk, String directory) {
        file = new ChecksummedFile(disk, directory, NAME);
    }

    /** Returns the addresses by node ID, or none if the file is missing or corrupt. */
    public SortedMap<Integer, String> read() throws IOException {
        SortedMap<Integer, String> addresses = new TreeMap<>();
        Matcher line = LINE.matcher(file.disk().exists(file.path()) ? Objects.requireNonNullElse(file.read(), "") : "");
        while (line.find()) {
            addresses.put(Integer.parseInt(line.group(1)), line.group(2));
        }
        return addresses;
    }

    public void write(Map<Integer, String> addresses) throws IOException {
        StringBuilder lines = new StringBuilder();
        addresses.forEach((node, address) -> lines.append("node " + node + ' ' + address + '\n'));
        file.write(lines.toString());
    }
}
