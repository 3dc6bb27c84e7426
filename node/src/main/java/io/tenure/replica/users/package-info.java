/** Requests that change users, and what the leader knows of {@code USER} lines that are not applied yet. */
package io.tenure.replica.users;
