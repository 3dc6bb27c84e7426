/** {@code kv shell}: reads lines, splits them into words, and keeps their history. */
package io.tenure.cli.shell;
