/** The disk interface, which the simulator replaces, and its implementation on real files. */
package io.tenure.storage.disk;
