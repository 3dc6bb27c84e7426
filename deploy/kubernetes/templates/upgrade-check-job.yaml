{{- $name := include "tenure.name" . -}}
{{- /* This pod has neither the node's key nor its volume. */ -}}
{{- $settings := mergeOverwrite (include "tenure.settings" . | fromYaml) (dict "security" "none" "dataDir" "/tmp/data") -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tenure.metadata" (list . "-upgrade-check" "upgrade-check") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  {{- include "tenure.hookDeadline" . | nindent 2 }}
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "upgrade-check") | nindent 6 }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: upgrade-check
          {{- include "tenure.container" . | nindent 10 }}
          {{- include "tenure.script" (list . "check-upgrade.sh") | nindent 10 }}
          env:
            - {name: NAME, value: {{ $name }}}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: DOMAIN, value: {{ include "tenure.domain" . }}}
            - {name: NEW_REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: NEW_FIXED_VALUES, value: {{ include "tenure.fixedValues" . | quote }}}
            - {name: NEW_SETTINGS, value: {{ toYaml $settings | quote }}}
            - {name: PEER_PORT, value: {{ quote .Values.ports.peer }}}
            - {name: CLIENT_PORT, value: {{ quote .Values.ports.client }}}
            # The ConfigMap still describes the running cluster. Argo CD also runs this Job before the first
            # installation, so the ConfigMap and the Secrets are optional.
            - {name: OLD_REPLICAS, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: replicas, optional: true}}}
            - {name: OLD_FIXED_VALUES, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: fixedValues, optional: true}}}
            - {name: TENURE_CLUSTER, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: cluster, optional: true}}}
            {{- include "tenure.kvEnv" (list . "monitor") | nindent 12 }}
          resources:
            {{- toYaml .Values.jobResources | nindent 12 }}
          volumeMounts:
            {{- include "tenure.mounts" (list . "monitor") | nindent 12 }}
      volumes:
        {{- include "tenure.volumes" (list . true "monitor") | nindent 8 }}
