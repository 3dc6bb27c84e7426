/** Compares the data of all members at one log index, for {@code kv check} and automatically. */
package io.tenure.replica.check;
