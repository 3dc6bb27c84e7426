/**
 * Sends seeded sequences of calls through all interfaces of real nodes, and holds them to the model in
 * {@code io.tenure.reference}. {@code Calls} lists the tables of the interfaces, and {@code Run} is what a call works
 * with.
 */
package io.tenure.generated;
