/** What gRPC and JSON share: a connection's place, login and memory, and a call's deadline, login and memory. */
package io.tenure.api.etcd.connection;
