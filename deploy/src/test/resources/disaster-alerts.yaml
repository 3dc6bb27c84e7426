# For "promtool test rules", which MonitoringTest runs.
rule_files: [../../../monitoring/alerts.yaml]
tests:
  - name: a failover and a rejoin are quiet, and an empty cluster after two hours of outage is not
    interval: 1m
    input_series:
      - {series: 'tenure_server_proposals_committed_total{job="t", instance="a"}', values: 78x9 0x19 _x120 3x20}
      - {series: 'tenure_server_is_leader{job="t", instance="a"}', values: 1x9 0x19 _x120 1x20}
      - {series: 'tenure_server_proposals_committed_total{job="t", instance="b"}', values: 70x19 79x9}
      - {series: 'tenure_server_is_leader{job="t", instance="b"}', values: 0x19 1x9}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertname="TenureCommitIndexFell"}[3h])', eval_time: 140m, exp_samples: []}
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 153m
        exp_samples: [{labels: '{alertname="TenureCommitIndexFell"}', value: 1}]
  - name: a daily backup is missed
    interval: 1m
    input_series:
      - {series: 'tenure_backup_last_success_timestamp_seconds{node="0"}', values: 0x1700}
    promql_expr_test:
      - {expr: *firing, eval_time: 25h, exp_samples: []}
      - {expr: *firing, eval_time: 28h, exp_samples: [{labels: '{alertname="TenureBackupTooOld"}', value: 1}]}
