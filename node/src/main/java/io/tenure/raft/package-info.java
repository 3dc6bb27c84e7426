/**
 * The core: Raft with leader leases as a pure, deterministic, single-threaded state machine. It uses no clock, thread,
 * file or wire format. Every event is an {@link Input}, and the work that results is an {@link Output} or a
 * {@link Persist}. Callers read its state through {@link RaftView}. The classes share one package so that the mutable
 * {@link NodeState} need not be public.
 *
 * <p>Read them in this order. Each step after the second is an extension that you can skip.
 *
 * <ol>
 *   <li><b>The Raft paper:</b> {@link Raft}, {@link Message}, {@link NodeState}, {@link Follower}, {@link Candidate},
 *       {@link Voter}, {@link Leader}, {@link Followers}, {@link Replication} and {@link Progress}. {@link RaftLog} and
 *       {@link Durability} hold the log, and {@link SnapshotSending} sends a snapshot. {@code Leader.advanceCommit}
 *       commits a write.
 *   <li><b>Leases:</b> {@code Promises}, {@code LeaderLease} and {@code OldLeaseWait} in the package {@code lease},
 *       then the second part of {@link Leader}, {@link StepDownRules}, {@link LimboKeys} and
 *       {@link LeadershipTransfer}. {@code Leader.currentLease} computes the lease, and {@code gateway.LeaseRead}
 *       checks it for each read.
 *   <li><b>Reads without the leader's lease:</b> {@link ReadRequests}, {@link LeaderReads} and {@link FollowerReads};
 *       {@link Stamps} for bounded staleness; {@link ReadHolders} and {@link HeldLease} for read leases.
 *   <li><b>Members:</b> {@link Configuration}, {@link ConfigurationLog}, {@link Reconfiguration}, {@link Bootstrap} and
 *       {@link Rejoining}.
 *   <li><b>Early commit:</b> {@link Offers}, {@link SyncReports} and {@link OfferWaits}.
 *   <li><b>Full disks and memory:</b> {@link FullDisks} and {@link MemoryLimits}.
 *   <li><b>Timing:</b> {@link TimingChoice}, {@link QuickElection}, {@link SlowElection}, {@link LostTerms} and
 *       {@link CommitWatchdog} decide when an election begins; {@link ClusterTime} for the expiry of keys.
 * </ol>
 */
package io.tenure.raft;
