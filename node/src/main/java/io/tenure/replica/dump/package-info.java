/** {@code dump.txt}, a readable record of what a replica does, and the audit log. */
package io.tenure.replica.dump;
