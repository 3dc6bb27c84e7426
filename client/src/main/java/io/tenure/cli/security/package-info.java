/** The credentials of {@code kv}, and its output about users, tokens and certificates. */
package io.tenure.cli.security;
