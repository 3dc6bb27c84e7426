# For "promtool test rules". lint.sh renders rules.yaml with a backup timeout of one hour.
rule_files: [rules.yaml]
tests:
  - name: the first backup is pending for two hours, the second succeeds, and the third fails
    interval: 1m
    input_series:
      - series: kube_cronjob_status_last_schedule_time{namespace="apps", cronjob="db-tenure-backup"}
        values: 0x119 7200x119 14400x119
      - series: kube_cronjob_status_last_successful_time{namespace="apps", cronjob="db-tenure-backup"}
        values: _x121 7260x238
      - series: kube_cronjob_next_schedule_time{namespace="apps", cronjob="db-tenure-backup"}
        values: 7200x119 14400x119 21600x119
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 50m, exp_samples: []}
      - {expr: *firing, eval_time: 70m, exp_samples: [{labels: '{alertname="TenureBackupFailing"}', value: 1}]}
      - {expr: *firing, eval_time: 230m, exp_samples: []}
      - {expr: *firing, eval_time: 310m, exp_samples: [{labels: '{alertname="TenureBackupFailing"}', value: 1}]}
  - name: the CronJob is overdue, and then has no next time because it is suspended
    interval: 1m
    input_series:
      - series: kube_cronjob_next_schedule_time{namespace="apps", cronjob="db-tenure-backup"}
        values: 0x180
    promql_expr_test:
      - {expr: *firing, eval_time: 110m, exp_samples: []}
      - {expr: *firing, eval_time: 130m, exp_samples: [{labels: '{alertname="TenureBackupsNotScheduled"}', value: 1}]}
      - {expr: *firing, eval_time: 300m, exp_samples: [{labels: '{alertname="TenureBackupsNotScheduled"}', value: 1}]}
