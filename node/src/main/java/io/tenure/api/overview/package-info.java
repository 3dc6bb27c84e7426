/**
 * Gathers the state of all members on one node, and describes the cluster as JSON: health, traffic, timeline, regions
 * and slow writes.
 */
package io.tenure.api.overview;
