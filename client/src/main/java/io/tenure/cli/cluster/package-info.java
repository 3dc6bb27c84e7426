/** The commands that show a cluster's state or move its leader, with their output and advice. */
package io.tenure.cli.cluster;
