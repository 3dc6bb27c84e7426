{{- if (.Values.networkPolicy).enabled }}
{{- $nodes := include "tenure.selector" (list . "node") | fromYaml -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "tenure.metadata" (list . "" "node") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ toJson $nodes }}}
  policyTypes: [Ingress]
  ingress:
    # The nodes and the Jobs of this release.
    - from:
        - podSelector: {matchLabels: {{ omit $nodes "app.kubernetes.io/component" | toJson }}}
    - from: {{ .Values.networkPolicy.clients | default (list (dict "podSelector" dict)) | toJson }}
      ports:
        - {port: client}
        - {port: redis}
        - {port: redis-cluster}
        - {port: http}
        {{- if include "tenure.etcdPort" . }}
        - {port: etcd}
        {{- end }}
{{- end }}
