/** Checks what clients have seen against the rules of the store and the logs of the nodes. */
package io.tenure.bench.fault.check;
