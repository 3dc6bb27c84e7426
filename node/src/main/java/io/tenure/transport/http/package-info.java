/** Reads requests of HTTP/1, for the HTTP port and the etcd port. */
package io.tenure.transport.http;
