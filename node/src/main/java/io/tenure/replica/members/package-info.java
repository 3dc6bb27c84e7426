/** Changes of members: the requests of clients, and what a replica knows of its members at startup. */
package io.tenure.replica.members;
