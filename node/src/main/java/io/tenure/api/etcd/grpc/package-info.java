/** The framing of gRPC, on Netty's HTTP/2. */
package io.tenure.api.etcd.grpc;
