/**
 * The specification of the store, as a program that shares only the messages with the product. The simulator and the
 * generated tests hold Tenure to it. Read it in this order:
 *
 * <ol>
 *   <li>{@code Store} is the state: a sorted map of keys with their past, the leases, and a list of changes.
 *   <li>{@code TransactionEvaluation} and {@code Scans} answer Tenure's own requests, within {@code Sizes}.
 *   <li>{@code EtcdRules} and {@code EtcdEvaluation} answer etcd's requests, apart from the {@code Differences}.
 *   <li>{@code User} and {@code Access} say who may send which request.
 * </ol>
 *
 * An evaluation changes nothing. It returns the reply, and the {@code Effect} that the request must have. The package
 * {@code ports} translates Redis commands and HTTP requests into transactions, and {@code random} draws arguments.
 */
package io.tenure.reference;
