/**
 * What {@code kv} needs to work in a terminal: a quick start, hints for mistyped commands, signals, and child
 * processes.
 */
package io.tenure.cli.terminal;
