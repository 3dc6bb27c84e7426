/**
 * Connects the request logic to real sockets, for the SDK and for a node that forwards requests. It is not part of the
 * SDK's API.
 */
package io.tenure.client.driver;
