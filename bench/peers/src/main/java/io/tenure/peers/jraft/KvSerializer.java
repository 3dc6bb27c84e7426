package io.tenure.peers.jraft;

import com.alipay.remoting.CustomSerializerManager;
import com.alipay.remoting.DefaultCustomSerializer;
import com.alipay.remoting.InvokeContext;
import com.alipay.remoting.rpc.RequestCommand;
import com.alipay.remoting.rpc.ResponseCommand;
import com.alipay.remoting.rpc.protocol.RpcRequestCommand;
import com.alipay.remoting.rpc.protocol.RpcResponseCommand;

/** Sends each {@link KvMessage} as raw bytes, bypassing the transport's generic serialization. */
final class KvSerializer extends DefaultCustomSerializer {
    private KvSerializer() {}

    /** Registers this serializer once per JVM. */
    static synchronized void register() {
        String name = KvMessage.class.getName();
        if (CustomSerializerManager.getCustomSerializer(name) == null) {
            CustomSerializerManager.registerCustomSerializer(name, new KvSerializer());
        }
    }

    @Override
    public <T extends RequestCommand> boolean serializeContent(T request, InvokeContext context) {
        request.setContent(((KvMessage) ((RpcRequestCommand) request).getRequestObject()).bytes);
        return true;
    }

    @Override
    public <T extends ResponseCommand> boolean serializeContent(T response) {
        response.setContent(((KvMessage) ((RpcResponseCommand) response).getResponseObject()).bytes);
        return true;
    }

    @Override
    public <T extends RequestCommand> boolean deserializeContent(T request) {
        ((RpcRequestCommand) request).setRequestObject(new KvMessage(request.getContent()));
        return true;
    }

    @Override
    public <T extends ResponseCommand> boolean deserializeContent(T response, InvokeContext context) {
        ((RpcResponseCommand) response).setResponseObject(new KvMessage(response.getContent()));
        return true;
    }
}
