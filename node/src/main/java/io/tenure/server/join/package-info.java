/** How a new node becomes a member: what {@code tenure join} does before and after the node starts. */
package io.tenure.server.join;
