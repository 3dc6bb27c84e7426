/** The client port, which speaks the protocol of the SDK and passes requests to the gateway. */
package io.tenure.transport.client;
