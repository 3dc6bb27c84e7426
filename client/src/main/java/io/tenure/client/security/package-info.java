/** The credentials with which a client connects to a secured cluster, and the users that an administrator manages. */
package io.tenure.client.security;
