package example;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import io.tenure.client.TenureClient;
import java.util.Base64;

/** Uses the SDK together with protobuf 3. */
public class App {
    public static void main(String[] arguments) throws InvalidProtocolBufferException {
        byte[] message = StringValue.of("Sam").toByteArray();
        try (TenureClient client = TenureClient.connect(arguments[0])) {
            client.set("protobuf", Base64.getEncoder().encodeToString(message));
            byte[] read = Base64.getDecoder().decode(client.get("protobuf").orElseThrow());
            System.out.println("read " + StringValue.parseFrom(read).getValue());
        }
    }
}
