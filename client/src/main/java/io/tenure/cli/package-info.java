/**
 * The {@code kv} command, a thin layer over the SDK. {@code Kv} parses the global options, {@code Commands} lists the
 * subcommands, and {@code docs/kv.md} is the manual.
 */
package io.tenure.cli;
