/**
 * The HTTP port (docs/http.md): metrics, health, and keys as JSON. Has an event loop of its own, so that a scrape, a page of JSON or
 * the loading of these classes takes no time from heartbeats, and so that it can tell when the network thread hangs. It outlives the
 * runs of a node: a start and a repair are told, not taken for death.
 */
package io.tenure.api.http;
