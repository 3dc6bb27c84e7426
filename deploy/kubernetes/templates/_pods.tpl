{{/* The parts that the pods of the StatefulSet and of the Jobs share. */}}

{{/* Takes (list $ COMPONENT). It ends with the annotations, so that the caller can add some. */}}
{{- define "tenure.podMetadata" -}}
labels:
  {{- merge (include "tenure.labels" . | fromYaml) (first .).Values.podLabels | toYaml | nindent 2 }}
annotations:
  {{- merge (dict "kubectl.kubernetes.io/default-container" (last .)) (first .).Values.podAnnotations | toYaml | nindent 2 }}
{{- end }}

{{- define "tenure.podSpec" -}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "tenure.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Takes (list $ FILE). Kubernetes replaces $$ and $(VARIABLE) in a command, so the scripts contain neither. */}}
{{- define "tenure.script" -}}
command:
  - bash
  - -c
  - |
    {{- (first .).Files.Get (print "scripts/" (last .)) | trim | nindent 4 }}
{{- end }}

{{/* Takes (list $ ROLE), and lets kv connect with the certificate of that role. */}}
{{- define "tenure.kvEnv" -}}
{{- if ne (first .).Values.tls.mode "none" -}}
- {name: TENURE_CA, value: /etc/tenure/ca/ca.crt}
- {name: TENURE_CERT, value: /etc/tenure/{{ last . }}/tls.crt}
- {name: TENURE_KEY, value: /etc/tenure/{{ last . }}/tls.key}
{{- end -}}
{{- end }}

{{/* Takes (list $ ROLE...). There is no subPath, because renewed certificates would not reach the container. */}}
{{- define "tenure.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if ne (first .).Values.tls.mode "none" }}
{{- range prepend (rest .) "ca" }}
- {name: {{ . }}, mountPath: /etc/tenure/{{ . }}, readOnly: true}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes (list $ OPTIONAL ROLE...), and provides the volumes of tenure.mounts. */}}
{{- define "tenure.volumes" -}}
{{- $root := first . -}}
{{- $optional := index . 1 -}}
- {name: tmp, emptyDir: {}}
{{- if ne $root.Values.tls.mode "none" }}
- name: ca
  {{- with $root.Values.tls.caConfigMap }}
  configMap:
    name: {{ quote . }}
  {{- else }}
  secret:
    secretName: {{ include "tenure.secret" (list $root "node") | quote }}
  {{- end }}
    items: [{key: ca.crt, path: ca.crt}]
    optional: {{ $optional }}
{{- range slice . 2 }}
- name: {{ . }}
  secret:
    secretName: {{ include "tenure.secret" (list $root .) | quote }}
    defaultMode: 0440
    optional: {{ $optional }}
{{- end }}
{{- end }}
{{- end }}

{{/* Argo CD would wait for ever for a hook whose pod cannot start. */}}
{{- define "tenure.hookDeadline" -}}
activeDeadlineSeconds: 1800
{{- end }}

{{/* The default is repeated here, because "helm upgrade --reuse-values" omits values that the installed chart lacks. */}}
{{- define "tenure.backupTimeoutSeconds" -}}
{{ .Values.backup.timeoutSeconds | default 10800 | int }}
{{- end }}

{{- define "tenure.claimSpec" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.persistence.storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .Values.persistence.size }}}
{{- end }}
