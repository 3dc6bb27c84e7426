{{- $ports := .Values.ports -}}
# Gives each pod its DNS name. Pods must find each other before they are ready, because readiness needs a leader.
apiVersion: v1
kind: Service
metadata:
  {{- include "tenure.metadata" (list . "-pods" "pods") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tenure.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: peer, port: {{ $ports.peer }}}
    - {name: client, port: {{ $ports.client }}}
    - {name: redis-cluster, port: {{ $ports.redisCluster }}}
    - {name: http, port: {{ $ports.http }}}
    {{- with include "tenure.etcdPort" . }}
    - {name: etcd, port: {{ . }}}
    {{- end }}
---
# Leads clients to a pod that is ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "tenure.metadata" (list . "" "clients") | nindent 2 }}
spec:
  selector:
    {{- include "tenure.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: client, port: {{ $ports.client }}, targetPort: client}
    - {name: redis, port: {{ $ports.redis }}, targetPort: redis}
    - {name: redis-cluster, port: {{ $ports.redisCluster }}, targetPort: redis-cluster}
    - {name: http, port: {{ $ports.http }}, targetPort: http, appProtocol: {{ eq .Values.tls.mode "none" | ternary "http" "https" }}}
    {{- with include "tenure.etcdPort" . }}
    - {name: etcd, port: {{ . }}, targetPort: etcd}
    {{- end }}
