/** {@code kv register}, and what it shares with the export of a directory: renewed keys, and supervised commands. */
package io.tenure.cli.service;
