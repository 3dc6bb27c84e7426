/** {@code tenure demo}: runs a three-node cluster on this machine, with each node as a child process. */
package io.tenure.server.demo;
