# The values of the Tenure chart. docs/kubernetes.md has the procedures that use them.

# The number of nodes. Three tolerate the loss of one, and five the loss of two.
# Raising it grows the cluster. Before you lower it, remove the members with "kv members remove".
replicas: 3

# Build the image with deploy/docker/Dockerfile, and push it to your registry.
image:
  repository: tenure
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of Secrets with credentials for the registry.
  pullSecrets: []

# The name of the StatefulSet and of the client Service, and the prefix of all other names. It cannot change later.
# The default is the name of the release, followed by "-tenure" unless it contains that word.
fullnameOverride: ""

# The default is the name of the StatefulSet. It cannot change later, and a restore needs a new one.
clusterId: ""

# Further settings for every node, as in docs/configuration.md. A change restarts the pods one at a time. For example:
#   settings: {limits: {valueBytesMax: 2 MiB}}
settings: {}

# Serves etcd's clients on ports.etcd. The member list names the pods, unless you set settings.etcd.advertiseAddress,
# such as to your load balancer. The node certificate then gets that host too.
etcd:
  enabled: false

# Has a majority confirm every linearizable read, so that no clock can make one stale. Pods in one region seldom
# need it. See docs/guarantees.md#quorum-reads.
quorumReads: false

# Pads the log, so that a commit waits for one disk write. See docs/production-checklist.md#preallocate-the-log.
preallocateLog: false

# After each installation and upgrade, a Job gives every member a read lease for these key prefixes, such as [config/].
# An empty list leaves the read leases as they are. See docs/regions.md.
readLeasePrefixes: []

# Further JVM options for the nodes.
javaOptions: ""

# The heap is 40% of the memory limit, and 1Gi leaves about 235 MiB for keys and values.
# The minimum is 768Mi, which has room for the Lua worker, or 512Mi with settings.redis.scripts: false.
# Use at least 1152Mi if users without any write right run Lua scripts, because they get a second worker.
# Set no CPU limit, because a throttled leader loses its lease.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# The volume claim of each pod. Kubernetes refuses later changes of these values. The chart never deletes a claim.
persistence:
  size: 10Gi
  # The default is the cluster's default class.
  storageClass: ""

# The peer and client ports are part of the members' addresses, so they cannot change later.
ports:
  peer: 7100
  client: 7200
  redis: 7260
  redisCluster: 7270
  http: 7280
  etcd: 2379

# A NetworkPolicy that admits the release's own pods to all ports, and your clients to all but the peer port.
networkPolicy:
  enabled: false
  # The clients, including Prometheus, as in ingress.from of a NetworkPolicy. The default is every pod of the namespace.
  clients: []

tls:
  # Where the certificates come from:
  #   generate       A Job creates a CA and the certificates with "tenure certs", and stores them in Secrets.
  #   cert-manager   cert-manager issues them. Also set createIssuer or issuerRef.
  #   secrets        You create the Secrets.
  #   none           There is no TLS and no authentication, so every pod in the Kubernetes cluster can read and write
  #                  all keys.
  mode: generate
  # The name that all certificates carry. The default is NAME.NAMESPACE, with the name of the StatefulSet. It cannot
  # change later.
  realm: ""
  # The node certificate is valid for the pods, the client Service and localhost, and for these DNS names.
  extraNames: []
  # For cert-manager: creates an issuer whose CA lasts ten years, and keeps its key when it is renewed.
  createIssuer: false
  # For cert-manager: your own issuer, such as {kind: Issuer, name: tenure-ca}.
  issuerRef: {}
  # The Secrets, each with the keys tls.crt, tls.key and ca.crt. The defaults are NAME-node, NAME-root and NAME-monitor.
  secrets:
    node: ""
    root: ""
    monitor: ""
  # A ConfigMap whose key ca.crt has the trusted CAs, which can be two during a change of the CA.
  # The default is ca.crt of the node's Secret.
  caConfigMap: ""

# The DNS domain of the Kubernetes cluster. Only the node certificate uses it.
clusterDomain: cluster.local

# A pod is ready no sooner than this after its start. A new pod has a new IP address, and the cluster's DNS commonly
# caches the old one for 30 seconds. If the next pod stopped earlier, nodes and clients might not reach a majority or
# the leader.
readinessDelaySeconds: 30

# A deleted pod keeps serving this long, until Services and load balancers no longer send it new connections.
shutdownDelaySeconds: 5

# With "required", no two pods share a machine, so you need as many machines as replicas. Use that in production.
# With "preferred", the scheduler spreads the pods if it can. In both cases, it prefers different zones.
antiAffinity: preferred
# Replaces the affinity that antiAffinity produces.
affinity: {}
topologySpreadConstraints: []
# These apply to the pods of Jobs too.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise every start would make the private data directory accessible to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# The resources of the Jobs that create certificates, check upgrades and take backups. A restore uses those of a node.
jobResources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 512Mi}

# A ServiceMonitor for the Prometheus Operator, and with backups a PrometheusRule that alerts when they fail.
serviceMonitor:
  enabled: false
  interval: 15s
  # The labels by which your Prometheus selects both.
  labels: {}

# A CronJob that runs "kv backup".
backup:
  enabled: false
  # An existing PersistentVolumeClaim that receives the files.
  claim: ""
  # In UTC.
  schedule: "0 3 * * *"
  # A backup fails if it has not ended after this time, which includes the wait for its pod. The next one can then
  # start.
  timeoutSeconds: 10800
  # After each backup, all but this many files of this cluster are deleted.
  keep: 7

# With a file, "helm install" starts no pods, and runs "tenure restore" on the volume of the first one.
restore:
  # The existing PersistentVolumeClaim that has the backup.
  claim: ""
  # The path of the backup within that claim.
  file: ""
  withoutUsers: false
