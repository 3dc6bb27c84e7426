/**
 * Complete programs that use the Java SDK. Each accepts the cluster's addresses as its argument, and defaults to a
 * local cluster.
 */
package io.tenure.examples;
