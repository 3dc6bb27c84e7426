/**
 * What all ports share: the event loop, the channel factory, handshake validation, and the time and memory budgets for
 * clients.
 */
package io.tenure.transport;
