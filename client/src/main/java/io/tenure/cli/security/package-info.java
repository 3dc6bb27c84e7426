/** {@code kv user}, and its output about users and tokens. */
package io.tenure.cli.security;
