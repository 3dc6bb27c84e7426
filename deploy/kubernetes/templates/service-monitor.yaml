{{- if .Values.serviceMonitor.enabled }}
{{- $monitor := include "tenure.secret" (list . "monitor") | quote -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "tenure.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- merge (include "tenure.labels" (list . "monitor") | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "tenure.selector" (list . "pods") | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ .Values.serviceMonitor.interval }}
      relabelings:
        # The alert rules expect one job for each cluster, with "tenure" in its name.
        - {action: replace, targetLabel: job, replacement: "tenure/{{ .Release.Namespace }}/{{ include "tenure.name" . }}"}
        # A pod keeps its name, but not its IP address.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- if ne .Values.tls.mode "none" }}
      scheme: https
      tlsConfig:
        serverName: {{ include "tenure.serviceHost" . }}
        {{- with .Values.tls.caConfigMap }}
        ca: {configMap: {name: {{ quote . }}, key: ca.crt}}
        {{- else }}
        ca: {secret: {name: {{ $monitor }}, key: ca.crt}}
        {{- end }}
        cert: {secret: {name: {{ $monitor }}, key: tls.crt}}
        keySecret: {name: {{ $monitor }}, key: tls.key}
      {{- end }}
{{- end }}
