/** The network between regions: its round-trip times, how they are measured, and the relays that emulate them. */
package io.tenure.bench.measure.geo.network;
