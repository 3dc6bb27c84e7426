/** {@code kv backup}: downloads a snapshot from a node, and verifies it before it gets its name. */
package io.tenure.cli.backup;
