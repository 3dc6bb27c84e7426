/** {@code kv export} and {@code kv import}: the sources of keys, and the reading and writing of them in bulk. */
package io.tenure.cli.migration;
