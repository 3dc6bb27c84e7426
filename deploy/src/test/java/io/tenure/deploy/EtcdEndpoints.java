package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.PutRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the endpoints for etcd's clients that up.sh and the demo print. */
public final class EtcdEndpoints {
    public static final int USUAL_PORT = 2379;

    private EtcdEndpoints() {}

    /** Takes the usual port of etcd, or returns null if another program has it. */
    public static ServerSocket takeUsualPort() {
        try {
            return new ServerSocket(USUAL_PORT, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            return null; // The port is in use.
        }
    }

    public static List<String> printedIn(String output) {
        return List.of(commandIn(output).split(" ", -1)[2].split(","));
    }

    /** Returns the printed call of etcdctl, with timeouts for a busy machine. */
    public static String commandIn(String output) {
        Matcher command = Pattern.compile("etcdctl --endpoints .*").matcher(output);
        assertThat(command.find()).as(output).isTrue();
        return command.group() + " --dial-timeout 1m --command-timeout 1m";
    }

    /** Each endpoint must accept a write at the first attempt, and know the others. */
    public static void assertServed(List<String> endpoints) {
        for (String endpoint : endpoints) {
            try (GrpcClient etcd = GrpcClient.to(endpoint)) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build();
                assertThat(etcd.await(Rpc.PUT, put).getHeader().getRevision()).isPositive();
                assertThat(etcd.await(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance())
                                .getMembersList())
                        .extracting(member -> member.getClientURLs(0).substring("http://".length()))
                        .isEqualTo(endpoints);
            }
        }
    }
}
