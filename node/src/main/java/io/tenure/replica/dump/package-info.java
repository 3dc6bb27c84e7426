/** {@code dump.txt}, a readable record of what a replica does. */
package io.tenure.replica.dump;
