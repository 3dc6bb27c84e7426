{{- if and .Values.readLeasePrefixes (not .Values.restore.file) -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tenure.metadata" (list . "-read-leases" "read-leases") | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # The pods may be restarting meanwhile.
  backoffLimit: 6
  {{- include "tenure.hookDeadline" . | nindent 2 }}
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "read-leases") | nindent 6 }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: read-leases
          {{- include "tenure.container" . | nindent 10 }}
          {{- include "tenure.script" (list . "grant-read-leases.sh") | nindent 10 }}
          args:
            - grant-read-leases.sh
            {{- range .Values.readLeasePrefixes }}
            - {{ print "--read-lease-prefix=" . | replace "$" "$$" | quote }}
            {{- end }}
          env:
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: TENURE_CLUSTER, valueFrom: {configMapKeyRef: {name: {{ include "tenure.name" . }}, key: cluster}}}
            {{- include "tenure.kvEnv" (list . "root") | nindent 12 }}
          resources:
            {{- toYaml .Values.jobResources | nindent 12 }}
          volumeMounts:
            {{- include "tenure.mounts" (list . "root") | nindent 12 }}
      volumes:
        {{- include "tenure.volumes" (list . false "root") | nindent 8 }}
{{- end }}
