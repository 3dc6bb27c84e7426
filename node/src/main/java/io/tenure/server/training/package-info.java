/**
 * The clusters and clients of the training run, from which the JVM learns a node's classes and hot methods. A running
 * node uses none of this.
 */
package io.tenure.server.training;
