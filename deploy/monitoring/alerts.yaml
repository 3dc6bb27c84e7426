# Alert rules for Prometheus; name this file under rule_files. They take one job for each cluster, with "tenure" in its name, whose
# targets are the HTTP ports of all members. bench/alerts.sh fires each of them.
#
# What the first group watches, and its names, follow the alerts of etcd's monitoring mixin (contrib/mixin of etcd-io/etcd).
groups:
  - name: tenure-cluster
    rules:
      - alert: TenureMembersDown
        expr: up{job=~".*tenure.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} does not answer."
          description: "The cluster can lose one member less. Start the node; if its folder was lost or replaced, have it rejoin first."

      - alert: TenureInsufficientMembers
        expr: avg by (job) (up{job=~".*tenure.*"}) <= 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No majority of {{ $labels.job }} answers."
          description: "Without a majority there are no writes and no linearizable reads. Bring members back; leave those that run alone."

      - alert: TenureNoLeader
        expr: tenure_server_has_leader == 0 unless tenure_repairing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} knows no leader."
          description: "If others know one, this node is cut off or still reads its files. Its /readyz and its log tell which."

      - alert: TenureHighNumberOfLeaderChanges
        expr: max by (job) (increase(tenure_server_leader_changes_seen_total[15m])) > 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }} has had {{ $value | printf "%.0f" }} leaders in a quarter of an hour.'
          description: "Transfers count, too. dump.txt tells the reason for each election: look for pauses, a slow disk or lost packets."

      - alert: TenureHighNumberOfFailedProposals
        expr: sum by (job) (rate(tenure_server_proposals_failed_total[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }} fails {{ $value | printf "%.1f" }} writes a second.'
          description: "The leader refuses them, or can't tell their outcome. tenure_requests_total tells which."

      # Regions may be 300 ms apart. Within one data centre, 0.064 is a better bound.
      - alert: TenureMemberCommunicationSlow
        expr: histogram_quantile(0.99, rate(tenure_network_peer_round_trip_time_seconds_bucket[5m])) > 0.512
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Round trips from {{ $labels.instance }} to node {{ $labels.To }} take up to {{ $value | humanizeDuration }}."
          description: "The network between them is slow, or one of the two stands still now and then."

      - alert: TenureHighFsyncDurations
        expr: histogram_quantile(0.99, rate(tenure_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.256
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Forcing the log takes up to {{ $value | humanizeDuration }} on {{ $labels.instance }}."
          description: "Writes wait for the disks of a majority. A leader whose disk takes longer than diskDeadlineMillis gives up office."

      - alert: TenureDatabaseQuotaLowSpace
        expr: tenure_mvcc_db_total_size_in_bytes / tenure_server_quota_backend_bytes > 0.9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Keys and values take {{ $value | humanizePercentage }} of the memory that they may on {{ $labels.instance }}."
          description: "When it is used up, writes that add data are refused. Delete keys, or give one node after the other a larger heap."

      - alert: TenureExcessiveDatabaseGrowth
        expr: predict_linear(tenure_mvcc_db_total_size_in_bytes[2h], 6 * 3600) > tenure_server_quota_backend_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "At this rate the memory for keys and values on {{ $labels.instance }} is used up within six hours."
          description: "Find out who writes, or give one node after the other a larger heap."

  - name: tenure-node
    rules:
      - alert: TenurePeerUnreachable
        expr: sum by (job, To) (rate(tenure_network_peer_sent_failures_total[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Members of {{ $labels.job }} can't send to node {{ $labels.To }}."
          description: "If that node runs, its peer port is cut off or it is refused; the logs of both sides say why."

      - alert: TenureMemberBehind
        expr: tenure_server_proposals_applied_total < on (job) group_left max by (job) (tenure_server_proposals_committed_total offset 1m)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not applied what {{ $labels.job }} committed a minute ago."
          description: "It can't take over, and commits depend on the others. Its /status tells of trouble with disk or memory."

      - alert: TenureDiskFull
        expr: tenure_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes no writes, or only deletions."
          description: "Make room, or raise limits.dataBytesMax. A node that has room again goes on by itself."

      - alert: TenureRepairing
        expr: tenure_repairing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged files, and takes no part until they are mended."
          description: "It needs the other members for that, and no restart. Its log names the file; think of replacing the disk."

      - alert: TenureLeaseGaps
        expr: sum by (job) (increase(tenure_lease_gaps_total{cause="expired"}[15m])) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The lease of {{ $labels.job }} ran out {{ $value | printf "%.0f" }} times in a quarter of an hour.'
          description: "No majority renewed it in time, so reads waited for one, or were refused. Look for pauses, or take a longer lease."

      # Pauses above 0.256 s: most of a lease of the profile lan.
      - alert: TenureLongPauses
        expr: increase(tenure_clock_pause_seconds_count[15m]) - ignoring (le) increase(tenure_clock_pause_seconds_bucket{le="0.256"}[15m]) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} stood still {{ $value | printf "%.0f" }} times in a quarter of an hour.'
          description: "The garbage collector (tenure_gc_seconds_total), swapping, or a machine with too much to do."
