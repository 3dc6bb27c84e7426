/** The Lock and Election services, which are clients of Txn and Watch. */
package io.tenure.api.etcd.lock;
