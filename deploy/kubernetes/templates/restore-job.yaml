{{- if .Values.restore.file }}
{{- $name := include "tenure.name" . -}}
# The StatefulSet finds this claim by its name. It is not a hook, because Helm deletes an existing hook resource to
# create it again.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "tenure.labels" (list . "node") | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    # The sync that ends the restore no longer renders this claim.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec:
  {{- include "tenure.claimSpec" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tenure.metadata" (list . "-restore" "restore") | nindent 2 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "restore") | nindent 6 }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      {{- with .Values.affinity.nodeAffinity }}
      # The volume may be created where this pod runs, and the first pod must be able to follow it.
      affinity: {nodeAffinity: {{ toJson . }}}
      {{- end }}
      containers:
        - name: restore
          {{- include "tenure.container" . | nindent 10 }}
          args:
            - restore
            - --conf=/etc/tenure/settings/node.yaml
            - --peer={{ $name }}-0.{{ include "tenure.domain" . }}:{{ .Values.ports.peer }}
            - --client={{ $name }}-0.{{ include "tenure.domain" . }}:{{ .Values.ports.client }}
            {{- if .Values.restore.withoutUsers }}
            - --without-users
            {{- end }}
            - {{ print "/backups/" .Values.restore.file | quote }}
          env:
            - {name: TENURE_JAVA_OPTS, value: {{ quote .Values.javaOptions }}}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tenure}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: settings, mountPath: /etc/tenure/settings, readOnly: true}
            {{- include "tenure.mounts" (list . "node") | nindent 12 }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote .Values.restore.claim }}}}
        - {name: settings, configMap: {name: {{ $name }}, items: [{key: node.yaml, path: node.yaml}]}}
        {{- include "tenure.volumes" (list . false "node") | nindent 8 }}
{{- end }}
