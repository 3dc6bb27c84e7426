/** Reads requests from a connection and writes responses to it, within the port's memory quotas. */
package io.tenure.api.http.connection;
