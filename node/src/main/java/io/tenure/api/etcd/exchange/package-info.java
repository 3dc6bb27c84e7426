/** One request or stream of any service: its rights, its turns on the port's loop, and its encoding. */
package io.tenure.api.etcd.exchange;
