/** {@code kv import --dir} and {@code kv export --dir}, which bring a directory of files to many hosts. */
package io.tenure.cli.directory;
