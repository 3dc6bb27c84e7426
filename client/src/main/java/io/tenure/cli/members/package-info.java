/** The output of {@code kv members}. */
package io.tenure.cli.members;
