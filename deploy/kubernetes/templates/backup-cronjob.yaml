{{- if .Values.backup.enabled -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "tenure.metadata" (list . "-backup" "backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  suspend: {{ not (empty .Values.restore.file) }}
  jobTemplate:
    spec:
      backoffLimit: 3
      # A pod that stays pending never fails, so it would block all later backups.
      activeDeadlineSeconds: {{ include "tenure.backupTimeoutSeconds" . }}
      template:
        metadata:
          {{- include "tenure.podMetadata" (list . "backup") | nindent 10 }}
        spec:
          {{- include "tenure.podSpec" . | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "tenure.container" . | nindent 14 }}
              {{- include "tenure.script" (list . "take-backup.sh") | nindent 14 }}
              env:
                - {name: CLUSTER_ID, value: {{ include "tenure.clusterId" . | quote }}}
                - {name: KEEP, value: {{ int .Values.backup.keep | quote }}}
                - {name: TENURE_CLUSTER, valueFrom: {configMapKeyRef: {name: {{ include "tenure.name" . }}, key: cluster}}}
                {{- include "tenure.kvEnv" (list . "root") | nindent 16 }}
              resources:
                {{- toYaml .Values.jobResources | nindent 16 }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                {{- include "tenure.mounts" (list . "root") | nindent 16 }}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ quote .Values.backup.claim }}}}
            {{- include "tenure.volumes" (list . false "root") | nindent 12 }}
{{- end }}
