/** The framing of etcd's JSON gateway on HTTP/1, and the probes. */
package io.tenure.api.etcd.json;
