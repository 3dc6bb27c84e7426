/** Turns the status of a cluster into findings and advice for an operator. */
package io.tenure.cli.status;
