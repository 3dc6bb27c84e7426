/** Identities, users, and the one function that decides what a caller may do. */
package io.tenure.security;
