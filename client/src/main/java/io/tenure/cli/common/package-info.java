/** What all subcommands of {@code kv} share: the global options, the client, exit codes and output formats. */
package io.tenure.cli.common;
