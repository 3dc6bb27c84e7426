/**
 * Decides where the leader runs. It only starts ordinary transfers and resignations, so safety does not depend on it.
 *
 * <p>A handover because of a fault takes this path:
 *
 * <ol>
 *   <li>Every member measures itself. {@code LinkProbe} derives the state of a link from pings, {@code LinkLoad}
 *       notices saturation, and {@code FsyncTimes} times the journal.
 *   <li>{@code HealthMonitor} puts the results into each pong, and {@code PeerPings} keeps the peers' reports for 3 s.
 *       While a handover is possible, idle members test their disks, so that their reports are current.
 *   <li>{@code ClusterHealth} combines the reports. It compares two voters by reach and health, and finds the best
 *       majority that could elect a voter.
 *   <li>{@code Rivals} adds what only the leader knows: that it refuses writes, or that {@code SaturatedLeaders} allows
 *       a try elsewhere. It rules out a successor whose election needs a slow disk.
 *   <li>{@code HealthChoice} waits until a rival has been better for some seconds. It then picks that rival, or resigns
 *       after two failed transfers.
 *   <li>{@code LeaderPlacement} passes the move to the core.
 * </ol>
 *
 * <p>Without a fault, {@code LeaderChoice} follows the priorities and the latencies of {@code WaitForecast}. It also
 * doubles the waits for a member that has failed as leader. The forecast counts the SDK clients that report to the
 * leader, and the load on each member's other ports, which {@code RecentRequests} puts into the pongs.
 * {@code LeaderHold} keeps latency from moving a leader that was just chosen.
 */
package io.tenure.replica.placement;
