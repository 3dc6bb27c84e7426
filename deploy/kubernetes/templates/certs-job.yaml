{{- if eq .Values.tls.mode "generate" }}
{{- $name := include "tenure.name" . }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $beforeJob := merge (dict "helm.sh/hook-weight" "-2") $hook -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "tenure.metadata" (list . "-certs" "certs") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
---
# The Job cannot read, change or delete a Secret through the API, so it cannot replace the CA. It sees its own Secrets
# as volumes.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "tenure.metadata" (list . "-certs" "certs") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "tenure.metadata" (list . "-certs" "certs") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-certs}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-certs, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tenure.metadata" (list . "-certs" "certs") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "-1" "helm.sh/hook-output-log-policy" "hook-failed") $hook | toJson }}
spec:
  backoffLimit: 1
  {{- include "tenure.hookDeadline" . | nindent 2 }}
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "certs") | nindent 6 }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      serviceAccountName: {{ $name }}-certs
      # A retry needs a new pod, whose volumes show the Secrets that the last attempt has created.
      restartPolicy: Never
      containers:
        - name: certs
          {{- include "tenure.container" . | nindent 10 }}
          {{- include "tenure.script" (list . "create-certificates.sh") | nindent 10 }}
          env:
            - {name: RELEASE, value: {{ quote .Release.Name }}}
            - {name: REALM, value: {{ include "tenure.realm" . | quote }}}
            - {name: DOMAIN, value: {{ include "tenure.domain" . }}}
            - {name: EXTRA_NAMES, value: {{ include "tenure.extraNames" . | quote }}}
            - {name: FULL_POD_NAMES, value: {{ include "tenure.fullPodNames" . | quote }}}
            - {name: SECRET_ca, value: {{ $name }}-ca}
            {{- range list "node" "root" "monitor" }}
            - {name: SECRET_{{ . }}, value: {{ include "tenure.secret" (list $ .) | quote }}}
            {{- end }}
          resources:
            {{- toYaml .Values.jobResources | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- range list "ca" "node" "root" "monitor" }}
            - {name: {{ . }}, mountPath: /etc/tenure/{{ . }}, readOnly: true}
            {{- end }}
      volumes:
        # New keys never touch the machine's disk.
        - {name: tmp, emptyDir: {medium: Memory}}
        - {name: ca, secret: {secretName: {{ $name }}-ca, optional: true, defaultMode: 0440}}
        {{- range list "node" "root" "monitor" }}
        - name: {{ . }}
          secret: {secretName: {{ include "tenure.secret" (list $ .) | quote }}, optional: true, items: [{key: tls.crt, path: tls.crt}]}
        {{- end }}
{{- end }}
