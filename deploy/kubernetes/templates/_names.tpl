{{/* Kubernetes allows 52 characters in the name of a CronJob, and that of the backups adds 7. */}}
{{- define "tenure.name" -}}
{{- $default := contains "tenure" .Release.Name | ternary .Release.Name (print .Release.Name "-tenure") -}}
{{- .Values.fullnameOverride | default ($default | replace "." "-" | trunc 45 | trimSuffix "-") -}}
{{- end }}

{{- define "tenure.clusterId" -}}
{{- .Values.clusterId | default (include "tenure.name" .) -}}
{{- end }}

{{/* It does not follow clusterId, so that the certificates stay valid after a restore. It is empty without TLS. */}}
{{- define "tenure.realm" -}}
{{- if ne .Values.tls.mode "none" -}}
{{- .Values.tls.realm | default (printf "%s.%s" (include "tenure.name" .) .Release.Namespace | trunc 64) -}}
{{- end -}}
{{- end }}

{{/* What all pods must agree on, so that a rolling restart cannot change it. */}}
{{- define "tenure.fixedValues" -}}
clusterId={{ include "tenure.clusterId" . }} realm={{ include "tenure.realm" . | default "(no TLS)" }} peer={{ .Values.ports.peer }} client={{ .Values.ports.client }}
{{- end }}

{{/*
The DNS name of a pod is POD.DOMAIN. It omits the cluster's domain, because the full name is in the pod's /etc/hosts,
where a replaced node would never see that its name has moved.
*/}}
{{- define "tenure.domain" -}}
{{ include "tenure.name" . }}-pods.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "tenure.serviceHost" -}}
{{ include "tenure.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* It is empty while the port is off. "helm upgrade --reuse-values" omits values that the installed chart lacks. */}}
{{- define "tenure.etcdPort" -}}
{{- if (.Values.etcd).enabled }}{{ .Values.ports.etcd | default 2379 | int }}{{ end -}}
{{- end }}

{{/* The host that all nodes announce to etcd's clients instead of their own, if any. */}}
{{- define "tenure.etcdHost" -}}
{{- if include "tenure.etcdPort" . -}}
{{- regexReplaceAll ":[0-9]*$" ((.Values.settings.etcd).advertiseAddress | default "" | toString) "" | trimAll "[]" -}}
{{- end -}}
{{- end }}

{{/* The names in the node certificate besides those of the pods, separated by commas. localhost is for kubectl port-forward. */}}
{{- define "tenure.extraNames" -}}
{{- $name := include "tenure.name" . -}}
{{- $host := include "tenure.serviceHost" . -}}
{{- $own := list $name (print $name "." .Release.Namespace) $host (print $host "." .Values.clusterDomain) "localhost" -}}
{{- concat $own .Values.tls.extraNames (list (include "tenure.etcdHost" .)) | compact | uniq | join "," -}}
{{- end }}

{{- define "tenure.fullPodNames" -}}
*.{{ include "tenure.domain" . }}.{{ .Values.clusterDomain }}
{{- end }}

{{/* The first claim that an installation would leave without a pod. */}}
{{- define "tenure.unusedClaim" -}}
data-{{ include "tenure.name" . }}-{{ empty .Values.restore.file | ternary (int .Values.replicas) 1 }}
{{- end }}

{{/* Takes (list $ ROLE), where the role is node, root or monitor. */}}
{{- define "tenure.secret" -}}
{{- get (first .).Values.tls.secrets (last .) | default (print (include "tenure.name" (first .)) "-" (last .)) -}}
{{- end }}

{{/* Takes (list $ COMPONENT). */}}
{{- define "tenure.selector" -}}
app.kubernetes.io/name: tenure
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list $ COMPONENT). */}}
{{- define "tenure.labels" -}}
{{ include "tenure.selector" . }}
app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
{{- end }}

{{/* Takes (list $ SUFFIX COMPONENT). */}}
{{- define "tenure.metadata" -}}
name: {{ include "tenure.name" (first .) }}{{ index . 1 }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "tenure.labels" (list (first .) (last .)) | nindent 2 }}
{{- end }}
