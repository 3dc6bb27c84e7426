{{- /* This is not a hook: "helm install --wait" runs post-install hooks only once the pods are ready, which needs this Job. */ -}}
{{- if and .Release.IsInstall (not .Values.restore.file) }}
{{- $name := include "tenure.name" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "tenure.metadata" (list . "-init" "init") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "tenure.metadata" (list . "-init" "init") | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "tenure.metadata" (list . "-init" "init") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-init}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-init, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tenure.metadata" (list . "-init" "init") | nindent 2 }}
  annotations:
    # Argo CD renders every sync as an installation, and cannot change the image of an existing Job.
    argocd.argoproj.io/sync-options: Replace=true,Force=true
spec:
  backoffLimit: 6
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "init") | nindent 6 }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      serviceAccountName: {{ $name }}-init
      restartPolicy: Never
      containers:
        - name: init
          {{- include "tenure.container" . | nindent 10 }}
          {{- include "tenure.script" (list . "found-cluster.sh") | nindent 10 }}
          env:
            - {name: NAME, value: {{ quote $name }}}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: FOUNDED, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: founded, optional: true}}}
            - {name: TENURE_CLUSTER, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: cluster}}}
            {{- include "tenure.kvEnv" (list . "root") | nindent 12 }}
          resources:
            {{- toYaml .Values.jobResources | nindent 12 }}
          volumeMounts:
            {{- include "tenure.mounts" (list . "root") | nindent 12 }}
      volumes:
        {{- include "tenure.volumes" (list . false "root") | nindent 8 }}
{{- end }}
