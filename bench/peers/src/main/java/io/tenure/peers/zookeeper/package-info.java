/** Runs the Apache ZooKeeper server, with one znode for each key. */
package io.tenure.peers.zookeeper;
