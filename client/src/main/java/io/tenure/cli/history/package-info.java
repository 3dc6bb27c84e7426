/** {@code kv history} and {@code kv revert}, which find a mistake and undo it. */
package io.tenure.cli.history;
