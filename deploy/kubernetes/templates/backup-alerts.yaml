{{- if and .Values.backup.enabled .Values.serviceMonitor.enabled (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PrometheusRule") }}
{{- $name := print (include "tenure.name" .) "-backup" }}
{{- $job := printf "{namespace=%q, cronjob=%q}" .Release.Namespace $name -}}
# The metrics come from kube-state-metrics, because only the Job knows whether the file was saved.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- merge (include "tenure.labels" (list . "monitor") | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  groups:
    - name: tenure-backups
      rules:
        - alert: TenureBackupFailing
          expr: >-
            max by (namespace, cronjob) (kube_cronjob_status_last_schedule_time{{ $job }}
            unless kube_cronjob_status_last_successful_time >= kube_cronjob_status_last_schedule_time)
          for: {{ include "tenure.backupTimeoutSeconds" . }}s
          labels: {severity: warning}
          annotations:
            summary: "The last scheduled backup of {{ .Release.Namespace }}/{{ $name }} has not succeeded."
            description: "Read the events and the log of its Job. Check that the claim exists and has free space."
        - alert: TenureBackupsNotScheduled
          expr: >-
            absent(kube_cronjob_next_schedule_time{{ $job }} > time() - {{ include "tenure.backupTimeoutSeconds" . }})
          for: 1h
          labels: {severity: warning, namespace: {{ quote .Release.Namespace }}, cronjob: {{ $name }}}
          annotations:
            summary: "The CronJob {{ .Release.Namespace }}/{{ $name }} starts no backups."
            description: "It is suspended, overdue or deleted, or Prometheus does not scrape kube-state-metrics."
{{- end }}
