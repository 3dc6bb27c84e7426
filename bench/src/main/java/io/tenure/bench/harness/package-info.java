/** What all measurements and fault runs share: clusters of processes, relays between them, and the load. */
package io.tenure.bench.harness;
