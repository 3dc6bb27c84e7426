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
{{- /* Earlier versions refuse these keys, even with the value false. */ -}}
{{- if .Values.quorumReads }}{{ $_ := set $own "quorumReads" true }}{{ end -}}
{{- if .Values.preallocateLog }}{{ $_ := set $own "preallocateLog" true }}{{ end -}}
{{- with include "tenure.etcdPort" . }}{{ $_ := set $own "etcd" (dict "port" (int .) "bindAddress" "0.0.0.0") }}{{ end -}}
{{- /* A new cluster gets format 5. Other releases do not gain the setting, because pods of 0.8.0 would refuse it. */ -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (include "tenure.name" .) | dig "data" "node.yaml" "" -}}
{{- $isChosen := or (hasKey .Values.settings "dataFormat") (hasKey .Values.settings "formatMax") (hasKey $own "etcd") -}}
{{- if and (not $isChosen) (or (and .Release.IsInstall (not .Values.restore.file)) (contains "dataFormat: 5" $installed)) -}}
  {{- $_ := set $own "dataFormat" 5 -}}
{{- end -}}
{{- mergeOverwrite (deepCopy .Values.settings) $own | toYaml -}}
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
