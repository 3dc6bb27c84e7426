/** The Lease service: grants, renewals and revocations. */
package io.tenure.api.etcd.lease;
