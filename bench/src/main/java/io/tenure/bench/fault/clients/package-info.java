/** Takes thousands of SDK clients through a failover, to find work that all of them do at once. */
package io.tenure.bench.fault.clients;
