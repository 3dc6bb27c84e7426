/**
 * The names and formats of the files in a data directory, and the reader that startup, {@code verify} and repair share.
 * docs/internals/storage.md describes them.
 */
package io.tenure.storage.format;
