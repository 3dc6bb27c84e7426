/** The text format of a log entry, its index record, and their encoder and parser. */
package io.tenure.storage.entry;
