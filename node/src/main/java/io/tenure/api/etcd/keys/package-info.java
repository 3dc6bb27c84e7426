/** The KV service: Range, Put, DeleteRange, Txn and Compact. */
package io.tenure.api.etcd.keys;
