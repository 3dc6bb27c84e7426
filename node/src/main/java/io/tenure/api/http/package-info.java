/**
 * The HTTP port (docs/http.md): metrics, health checks, and keys as JSON. It has its own event loop, so that scrapes,
 * JSON encoding and class loading do not delay heartbeats, and so that it can report a hung network thread. It stays
 * open while the node starts or repairs its files, so that neither looks like a crash.
 */
package io.tenure.api.http;
