/**
 * Connections between nodes, and the codecs for their messages. Every decoded message is validated before a stage sees
 * it.
 */
package io.tenure.transport.peer;
