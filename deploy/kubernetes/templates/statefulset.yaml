{{- $name := include "tenure.name" . }}
{{- $ports := .Values.ports }}
{{- /* "helm upgrade --reuse-values" omits values that the installed chart lacks. */}}
{{- $shutdownDelay := hasKey .Values "shutdownDelaySeconds" | ternary .Values.shutdownDelaySeconds 5 | int }}
{{- $nodes := dict "matchLabels" (include "tenure.selector" (list . "node") | fromYaml) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "tenure.metadata" (list . "" "node") | nindent 2 }}
spec:
  # During a restore, the first pod would create an empty data directory.
  replicas: {{ empty .Values.restore.file | ternary .Values.replicas 0 }}
  serviceName: {{ $name }}-pods
  # Ordered starts would deadlock, because no pod is ready without a majority.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector: {{ toJson $nodes }}
  template:
    metadata:
      {{- include "tenure.podMetadata" (list . "node") | nindent 6 }}
        checksum/settings: {{ include "tenure.settings" . | sha256sum | quote }}
    spec:
      {{- include "tenure.podSpec" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ add 30 $shutdownDelay }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {{ toJson $nodes }}}
          {{- if eq .Values.antiAffinity "preferred" }}
            - weight: 100
              podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {{ toJson $nodes }}}
          {{- else }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {{ toJson $nodes }}}
          {{- end }}
        {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: node
          {{- include "tenure.container" . | nindent 10 }}
          args:
            - join
            - --auto
            - --conf=/etc/tenure/settings/node.yaml
            - --cluster=$(TENURE_CLUSTER)
            - --peer=$(POD_NAME).{{ include "tenure.domain" . }}:{{ $ports.peer }}
            - --client=$(POD_NAME).{{ include "tenure.domain" . }}:{{ $ports.client }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: TENURE_CLUSTER, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: cluster}}}
            # The heap is allocated at startup, even if the pod cannot read its memory limit.
            - {name: TENURE_NODES_PER_HOST, value: "1"}
            - {name: TENURE_JAVA_OPTS, value: {{ quote .Values.javaOptions }}}
            # These are for "kubectl exec POD -- kv". The node's own key gives access to all data anyway.
            {{- include "tenure.kvEnv" (list . "root") | nindent 12 }}
          ports:
            - {name: peer, containerPort: {{ $ports.peer }}}
            - {name: client, containerPort: {{ $ports.client }}}
            - {name: redis, containerPort: {{ $ports.redis }}}
            - {name: redis-cluster, containerPort: {{ $ports.redisCluster }}}
            - {name: http, containerPort: {{ $ports.http }}}
            {{- with include "tenure.etcdPort" . }}
            - {name: etcd, containerPort: {{ . }}}
            {{- end }}
          # Services send new connections to a pod for a moment after its deletion. The hook must not remove the member,
          # because it also runs on every restart and drain. The built-in sleep action would need Kubernetes 1.30.
          lifecycle: {preStop: {exec: {command: [sleep, {{ quote $shutdownDelay }}]}}}
          # /livez responds as soon as the JVM has allocated its heap, before the node has joined or read its log.
          startupProbe: {httpGet: {path: /livez, port: http}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
          livenessProbe: {httpGet: {path: /livez, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3}
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            # minReadySeconds would not do: drains ignore it, and so do rolling updates with the Parallel policy.
            initialDelaySeconds: {{ .Values.readinessDelaySeconds }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tenure}
            - {name: settings, mountPath: /etc/tenure/settings, readOnly: true}
            {{- include "tenure.mounts" (list . "node" "root") | nindent 12 }}
      volumes:
        - {name: settings, configMap: {name: {{ $name }}, items: [{key: node.yaml, path: node.yaml}]}}
        {{- include "tenure.volumes" (list . false "node" "root") | nindent 8 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        {{- include "tenure.claimSpec" . | nindent 8 }}
