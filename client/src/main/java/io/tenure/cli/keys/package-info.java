/** The commands that read, write, watch and lock keys, and their output. */
package io.tenure.cli.keys;
