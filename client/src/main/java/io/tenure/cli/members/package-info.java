/** {@code kv members} and its output. */
package io.tenure.cli.members;
