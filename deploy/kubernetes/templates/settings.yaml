{{- define "tenure.settings" -}}
{{- $ports := .Values.ports -}}
{{- $own := dict
  "clusterId" (include "tenure.clusterId" .)
  "dataDir" "/var/lib/tenure"
  "bindAddress" "0.0.0.0"
  "redis" (dict "port" $ports.redis "clusterPort" $ports.redisCluster "bindAddress" "0.0.0.0")
  "http" (dict "port" $ports.http "bindAddress" "0.0.0.0")
  "security" (eq .Values.tls.mode "none" | ternary "none" (dict
    "ca" "/etc/tenure/ca/ca.crt"
    "certificate" "/etc/tenure/node/tls.crt"
    "key" "/etc/tenure/node/tls.key"
    "realm" (include "tenure.realm" .))) -}}
{{- if .Values.quorumReads }}{{ $_ := set $own "quorumReads" true }}{{ end -}}
{{- if .Values.preallocateLog }}{{ $_ := set $own "preallocateLog" true }}{{ end -}}
{{- with include "tenure.etcdPort" . }}{{ $_ := set $own "etcd" (dict "port" (int .) "bindAddress" "0.0.0.0") }}{{ end -}}
{{- /* A setting that was removed with --set settings.KEY=null may still be there, without a value. */ -}}
{{- $settings := deepCopy .Values.settings -}}
{{- range $key, $value := .Values.settings }}{{ if kindIs "invalid" $value }}{{ $_ := unset $settings $key }}{{ end }}{{ end -}}
{{- mergeOverwrite $settings $own | toYaml -}}
{{- end -}}

{{- $addresses := list }}
{{- range until (int .Values.replicas) }}
  {{- $addresses = append $addresses (printf "%s-%d.%s:%d" (include "tenure.name" $) . (include "tenure.domain" $) (int $.Values.ports.client)) }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tenure.metadata" (list . "" "node") | nindent 2 }}
data:
  # The list is here and not in the pod template, so that a change of replicas restarts no pod.
  cluster: {{ join "," $addresses | quote }}
  # The checks before the next upgrade read these three.
  replicas: {{ .Values.replicas | quote }}
  fixedValues: {{ include "tenure.fixedValues" . | quote }}
  restoreFile: {{ quote .Values.restore.file }}
  node.yaml: |
    {{- include "tenure.settings" . | nindent 4 }}
