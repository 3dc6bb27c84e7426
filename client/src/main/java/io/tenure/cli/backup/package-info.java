/** {@code kv backup}: downloads a snapshot from a node, and verifies it before the file gets its final name. */
package io.tenure.cli.backup;
