/** The {@code tenure} command and its subcommands. */
package io.tenure.server.cli;
