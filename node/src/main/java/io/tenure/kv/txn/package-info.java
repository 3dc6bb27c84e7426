/** Evaluation of transactions on the leader, against the state at the end of its log. Only their effects are logged. */
package io.tenure.kv.txn;
