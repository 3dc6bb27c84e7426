# Prometheus alert rules for Tenure. List this file under rule_files. The rules expect one job for each cluster, with
# "tenure" in its name and the HTTP ports of all members as targets. docs/monitoring.md explains each alert, and
# bench/alerts.sh tests them.
#
# The names and conditions in the first group follow etcd's monitoring mixin (contrib/mixin in etcd-io/etcd).
groups:
  - name: tenure-cluster
    rules:
      - alert: TenureMembersDown
        expr: up{job=~".*tenure.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.instance }} of {{ $labels.job }} is not responding."
          description: "The cluster tolerates one failure fewer. Start the node. If its data directory was lost or replaced, run tenure rejoin first."

      - alert: TenureInsufficientMembers
        expr: avg by (job) (up{job=~".*tenure.*"}) <= 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.job }} has lost its majority."
          description: "Writes and linearizable reads fail without a majority. Start the stopped members. Do not restart the running ones."

      - alert: TenureNoLeader
        expr: tenure_server_has_leader == 0 unless tenure_repairing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.instance }} of {{ $labels.job }} has no leader."
          description: "If other members have a leader, this node is cut off or is still loading its data. Check its /readyz and its log."

      - alert: TenureHighNumberOfLeaderChanges
        expr: max by (job) (increase(tenure_server_leader_changes_seen_total[15m])) > 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Cluster {{ $labels.job }} had {{ $value | printf "%.0f" }} leader changes in 15 minutes.'
          description: "Leadership transfers count too. dump.txt records the reason for each election. Look for pauses, a slow disk or packet loss."

      - alert: TenureHighNumberOfFailedProposals
        expr: sum by (job) (rate(tenure_server_proposals_failed_total[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'In cluster {{ $labels.job }}, {{ $value | printf "%.1f" }} writes per second are failing.'
          description: "The leader refuses these writes or cannot determine their outcome. Check tenure_requests_total by outcome."

      # This threshold allows for regions that are 300 ms apart. Within one data center, use 0.064.
      - alert: TenureMemberCommunicationSlow
        expr: histogram_quantile(0.99, rate(tenure_network_peer_round_trip_time_seconds_bucket[5m])) > 0.512
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 round-trip time from {{ $labels.instance }} to node {{ $labels.To }} is {{ $value | humanizeDuration }}."
          description: "The network between the two nodes is slow, or one of them pauses. Check tenure_clock_pause_seconds_bucket on both."

      - alert: TenureHighFsyncDurations
        expr: histogram_quantile(0.99, rate(tenure_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.256
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 fsync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}."
          description: "Every write waits for an fsync on a majority. A leader steps down if a disk write takes longer than limits.diskDeadlineMillis. Check the disk's IOPS limit, and what else writes to it."

      - alert: TenureDatabaseQuotaLowSpace
        expr: tenure_mvcc_db_total_size_in_bytes / tenure_server_quota_backend_bytes > 0.9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Keys and values use {{ $value | humanizePercentage }} of their memory limit on {{ $labels.instance }}."
          description: "At the limit, the cluster refuses writes that add data. Delete keys, or raise the heap size on one node at a time."

      - alert: TenureExcessiveDatabaseGrowth
        expr: predict_linear(tenure_mvcc_db_total_size_in_bytes[2h], 6 * 3600) > tenure_server_quota_backend_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "At the current growth rate, keys and values will reach their memory limit on {{ $labels.instance }} within six hours."
          description: "Find the client that adds the data, or raise the heap size on one node at a time."

  - name: tenure-node
    rules:
      - alert: TenurePeerUnreachable
        expr: sum by (job, To) (rate(tenure_network_peer_sent_failures_total[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Members of {{ $labels.job }} cannot send to node {{ $labels.To }}."
          description: "If that node is running, its peer port is unreachable or the connection is refused. The logs of both sides give the reason."

      - alert: TenureMemberBehind
        expr: tenure_server_proposals_applied_total < on (job) group_left max by (job) (tenure_server_proposals_committed_total offset 1m)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.instance }} of {{ $labels.job }} is more than a minute behind."
          description: "It cannot become the leader, and commits depend on the other members. Check its /status for a disk or memory problem."

      - alert: TenureDiskFull
        expr: tenure_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full. The node accepts no writes, or only deletions."
          description: "Free some disk space, or raise limits.dataBytesMax if it is set. The node resumes automatically when it has free space."

      - alert: TenureConnectionsNearLimit
        expr: tenure_connections / tenure_connections_max >= 0.9
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.port }} port of {{ $labels.instance }} is running out of connections."
          description: "At the limit, it refuses new clients. Run kv clients to see who holds the connections."

      - alert: TenureRepairing
        expr: tenure_repairing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.instance }} has corrupt files and does not serve until they are repaired."
          description: "The node repairs them from the other members. Do not restart it. Its log names the files. Consider replacing the disk."

      - alert: TenureCertificateExpiresSoon
        expr: tenure_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} has {{ $value | humanizeDuration }} left."
          description: "When it has expired, no peer or client can connect to the node. Replace the files; the node reloads them without a restart."

      - alert: TenureClientCertificateExpiresSoon
        expr: min by (job, user) (tenure_client_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate with which user {{ $labels.user }} is connected has {{ $value | humanizeDuration }} left."
          description: "When it has expired, the client cannot connect again. Replace its files. The alert ends when the client has reconnected."

      - alert: TenureCaExpiresSoon
        expr: tenure_ca_expiry_timestamp_seconds - time() < 60 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A CA that {{ $labels.instance }} trusts has {{ $value | humanizeDuration }} left."
          description: "Move all nodes and clients to a new CA, and then remove the old one from the CA file."

      - alert: TenureCertificateReloadFailing
        expr: tenure_certificate_reload_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.instance }} cannot use its certificate files, and keeps the earlier ones."
          description: "The node would refuse to start with these files. Its log names the file and the cause."

      # The second part covers a difference that is found right after a start, before the first scrape.
      - alert: TenureMembersDiffer
        expr: count by (job) (increase(tenure_check_differences_total[24h]) > 0 or (tenure_check_differences_total > 0 and time() - process_start_time_seconds < 24 * 3600)) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A consistency check found members of {{ $labels.job }} with different data in the last day."
          description: "The logs name the node, which rejoins by itself if a majority agrees. Verify your data, as docs/failures.md#if-a-member-differs describes."

      - alert: TenureReadLeaseDelaysWrites
        expr: sum by (job, node) (increase(tenure_read_lease_suspensions_total[15m])) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.node }} of {{ $labels.job }} holds a read lease, and delayed writes {{ $value | printf "%.0f" }} times in 15 minutes.'
          description: "Every write waits for this node. Check its disk and network, or run kv members update with --read-lease off."

      - alert: TenureEtcdVersionsTooFew
        expr: increase(tenure_etcd_versions_missed_total[15m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Member {{ $labels.instance }} told etcd clients "compacted", because its memory for past revisions is too small.'
          description: "Those clients must list their keys again. Raise etcd.versionBytesMax; tenure_etcd_versions_seconds shows its reach."

      - alert: TenureLeaseGaps
        expr: sum by (job) (increase(tenure_lease_gaps_total{cause="expired"}[15m])) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The leader lease of {{ $labels.job }} expired {{ $value | printf "%.0f" }} times in 15 minutes.'
          description: "A majority did not renew the lease in time, so reads were delayed or refused. Look for pauses, or raise leaseMillis."

      # This counts pauses over 0.256 s, which is most of a lease in the profile lan.
      - alert: TenureLongPauses
        expr: increase(tenure_clock_pause_seconds_count[15m]) - ignoring (le) increase(tenure_clock_pause_seconds_bucket{le="0.256"}[15m]) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Member {{ $labels.instance }} had {{ $value | printf "%.0f" }} long pauses in 15 minutes.'
          description: "Check for garbage collection (tenure_gc_seconds_total), swapping, or an overloaded machine."

  - name: tenure-disasters
    rules:
      # Only a leader is compared with the past, because a follower may lag or rejoin.
      - alert: TenureCommitIndexFell
        expr: >-
          max by (job) (tenure_server_proposals_committed_total and on (job, instance) tenure_server_is_leader == 1)
          < max by (job) (max_over_time(tenure_server_proposals_committed_total[1d] offset 2m))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The commit index of {{ $labels.job }} has fallen, so the cluster has lost its data."
          description: "All members have started with empty or old disks. Stop the clients. Mount the right disks, or restore a backup."

      # tenure-backup@.service writes this metric for the textfile collector of node_exporter.
      - alert: TenureBackupTooOld
        expr: time() - tenure_backup_last_success_timestamp_seconds > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has saved no backup for more than a day."
          description: "Read journalctl -u tenure-backup@{{ $labels.node }} on that host, and check its timer and its free space."
