{{- /*
Argo CD renders every sync as an installation in which lookup finds nothing, and it runs pre-upgrade hooks before every sync.
Helm runs no such hook in an installation. So this Job runs exactly where checks.yaml cannot see the cluster.
*/ -}}
{{- if .Release.IsInstall }}
{{- $name := include "tenure.name" . }}
{{- $claim := include "tenure.unusedClaim" . }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $beforeJob := merge (dict "helm.sh/hook-weight" "-4") $hook -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "tenure.metadata" (list . "-sync-check" "sync-check") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "tenure.metadata" (list . "-sync-check" "sync-check") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
rules:
  - {apiGroups: [batch], resources: [jobs], resourceNames: [{{ $name }}-restore], verbs: [get]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], resourceNames: [{{ $claim }}], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "tenure.metadata" (list . "-sync-check" "sync-check") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-sync-check}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-sync-check, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tenure.metadata" (list . "-sync-check" "sync-check") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "-3") $hook | toJson }}
spec:
  backoffLimit: 0
  {{- include "tenure.hookDeadline" . | nindent 2 }}
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "sync-check") | nindent 6 }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      serviceAccountName: {{ $name }}-sync-check
      restartPolicy: Never
      containers:
        - name: sync-check
          {{- include "tenure.container" . | nindent 10 }}
          {{- include "tenure.script" (list . "check-sync.sh") | nindent 10 }}
          env:
            - {name: NAME, value: {{ quote $name }}}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: UNUSED_CLAIM, value: {{ quote $claim }}}
            - {name: NEW_RESTORE_FILE, value: {{ quote .Values.restore.file }}}
            - {name: OLD_REPLICAS, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: replicas, optional: true}}}
            - {name: OLD_RESTORE_FILE, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: restoreFile, optional: true}}}
          resources:
            {{- toYaml .Values.jobResources | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory}}
{{- end }}
