{{- /* Refuses what values.schema.json cannot express, or cannot explain. This file renders nothing. */ -}}
{{- $name := include "tenure.name" . }}

{{- if and (hasKey .Values "enabled") (not .Values.enabled) }}
  {{- fail "enabled=false works only if a parent chart names it in the condition of its dependency, such as tenure.enabled" }}
{{- end }}
{{- range list "nodeId" "clusterId" "members" "bindAddress" "dataDir" "redis.port" "redis.clusterPort" "redis.bindAddress" "http.port" "http.bindAddress" "etcd.port" "etcd.bindAddress" "security.ca" "security.certificate" "security.key" "security.realm" }}
  {{- $path := splitList "." . }}
  {{- $parent := eq (len $path) 1 | ternary $.Values.settings (get $.Values.settings (first $path) | default dict) }}
  {{- if not (kindIs "map" $parent) }}
    {{- fail (printf "settings.%s must be a map. To turn TLS off, set tls.mode to none" (first $path)) }}
  {{- else if hasKey $parent (last $path) }}
    {{- fail (printf "remove settings.%s, because the chart sets it from its other values" .) }}
  {{- end }}
{{- end }}
{{- if and .Values.settings.security (eq .Values.tls.mode "none") }}
  {{- fail "settings.security has no effect while tls.mode is none" }}
{{- end }}
{{- if and .Values.preallocateLog (hasKey .Values.settings "preallocateLog") }}
  {{- fail "remove settings.preallocateLog, because the value preallocateLog sets it" }}
{{- end }}
{{- if and .Values.quorumReads (hasKey .Values.settings "quorumReads") }}
  {{- fail "remove settings.quorumReads, because the value quorumReads sets it" }}
{{- end }}
{{- if and .Values.readLeasePrefixes (or .Values.quorumReads .Values.settings.quorumReads) }}
  {{- fail "readLeasePrefixes cannot be combined with quorumReads, because read leases depend on clocks" }}
{{- end }}
{{- if and .Values.readLeasePrefixes .Values.settings.strictLease }}
  {{- fail "readLeasePrefixes cannot be combined with settings.strictLease" }}
{{- end }}
{{- $ports := append (omit .Values.ports "etcd" | values | toStrings) (include "tenure.etcdPort" .) }}
{{- if ne (uniq $ports | len) (len $ports) }}
  {{- fail "the values in ports must all differ" }}
{{- end }}
{{- if not (or (get (.Values.resources.limits | default dict) "memory") (contains "-Xmx" .Values.javaOptions)) }}
  {{- fail "set resources.limits.memory, or -Xmx in javaOptions. Otherwise each node takes 40% of its machine's memory when it starts" }}
{{- end }}
{{- if regexMatch ":[^/]*$" .Values.image.repository }}
  {{- fail "image.repository must not end with a tag. Set image.tag instead" }}
{{- end }}
{{- if not (regexMatch "^[a-z]" $name) }}
  {{- fail (printf "the name of a Service must begin with a letter, unlike %s. Choose another release name, or set fullnameOverride" $name) }}
{{- end }}
{{- $secrets := list (print $name "-ca") }}
{{- range list "node" "root" "monitor" }}
  {{- $secrets = append $secrets (include "tenure.secret" (list $ .)) }}
{{- end }}
{{- if and (has .Values.tls.mode (list "generate" "cert-manager")) (ne (uniq $secrets | len) (len $secrets)) }}
  {{- fail (printf "the names in tls.secrets must differ from each other and from %s-ca" $name) }}
{{- end }}
{{- if and .Values.tls.createIssuer (has (print $name "-issuer") $secrets) }}
  {{- fail (printf "the names in tls.secrets must differ from %s-issuer" $name) }}
{{- end }}
{{- if ne (list .Values.tls.issuerRef.name .Values.tls.createIssuer | compact | len) (eq .Values.tls.mode "cert-manager" | ternary 1 0) }}
  {{- fail "tls.mode=cert-manager needs either tls.createIssuer=true or tls.issuerRef.name, and the other modes take neither" }}
{{- end }}
{{- if and .Values.backup.enabled (not .Values.backup.claim) }}
  {{- fail "backup.enabled needs backup.claim, the name of an existing PersistentVolumeClaim for the backups" }}
{{- end }}

{{- /* scripts/check-sync.sh repeats the checks from here on that depend on the Kubernetes cluster. */}}
{{- if .Values.restore.file }}
  {{- if not (and .Values.restore.claim .Values.clusterId) }}
    {{- fail "restore.file needs restore.claim, which has the backup, and a clusterId that differs from that of the backup" }}
  {{- else if .Release.IsUpgrade }}
    {{- fail "restore.file works only with helm install. To start the pods after a restore, upgrade with --set restore.file=" }}
  {{- end }}
{{- end }}

{{- /* The upgrade that ends a restore deletes its Job, and the first pod would found an empty cluster on an empty volume. */}}
{{- if .Release.IsUpgrade }}
  {{- $job := lookup "batch/v1" "Job" .Release.Namespace (print $name "-restore") }}
  {{- if and $job (not (dig "status" "succeeded" 0 $job)) }}
    {{- fail (printf "the Job %s-restore has not succeeded. Wait for it, or read its log, uninstall the release and restore again" $name) }}
  {{- end }}
{{- end }}

{{- /* Claims outlive a release. A member whose claim gets no pod would be missing from the majority. */}}
{{- $unused := include "tenure.unusedClaim" . }}
{{- if and .Release.IsInstall (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $unused) }}
  {{- if .Values.restore.file }}
    {{- fail (printf "the claim %s has data of an earlier cluster. Delete that cluster's claims, or restore under another release name" $unused) }}
  {{- end }}
  {{- fail (printf "the claim %s is left from an earlier release with more replicas. Raise replicas, or delete the claim if its member was removed" $unused) }}
{{- end }}
