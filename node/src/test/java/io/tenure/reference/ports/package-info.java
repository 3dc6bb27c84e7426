/**
 * What the requests of the Redis and HTTP ports mean, as a transaction of the model and the response that its result
 * must lead to. Nothing here opens a connection. Strings have one character for each byte.
 */
package io.tenure.reference.ports;
