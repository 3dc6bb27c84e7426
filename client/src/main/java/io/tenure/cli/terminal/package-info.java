/** What {@code kv} needs to work in a terminal: the parsing and history of shell lines, signals, and child processes. */
package io.tenure.cli.terminal;
