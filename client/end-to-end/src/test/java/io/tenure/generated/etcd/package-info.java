/** The calls of the etcd port. */
package io.tenure.generated.etcd;
