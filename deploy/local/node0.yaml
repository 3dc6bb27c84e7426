# Sample settings for node 0 of a three-node cluster on one machine. Start the node with
#   tenure --conf node0.yaml
# Add --check to validate the file without starting the node. Commented-out settings show their defaults.
# docs/configuration.md describes every setting, with its range.

# The ID of this node. It must be the id of one of the members below.
nodeId: 0

# The name of the cluster. The node refuses peers and clients of another cluster.
clusterId: local

# Use the same list on every node. Other nodes connect to `peer`, and clients connect to `client`.
# To change the members later, use `tenure join` and `kv members`.
members:
  - {id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}
  - {id: 1, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}
  - {id: 2, peer: "127.0.0.1:7102", client: "127.0.0.1:7202"}

# By default, the node binds its own addresses from the list above. Use 0.0.0.0 behind NAT or in a container.
# bindAddress: 127.0.0.1

# The node keeps its data in logs_node_<nodeId> inside this directory. A relative path starts at the working directory.
dataDir: assignment

# The Redis, HTTP and etcd ports are off unless they are set. Without `security`, anyone who can connect can write.
redis:
  port: 7260
  clusterPort: 7270                # For Redis Cluster clients.
  optional: true                   # If a port is in use, start without it and warn.
#   bindAddress: 127.0.0.1         # The top-level bindAddress does not apply here.
#   timeoutMillis: 1500
#   readOnlyStalenessMillis: 0
#   databases: {1: "cache:"}       # This is an example. By default, there is only database 0.
#   keyspaceNotifications: true
#   scripts: true
#   scriptMillisMax: 1000
#   scriptMemoryBytesMax: 64 MiB
http:
  port: 7280
  optional: true
#   bindAddress: 127.0.0.1
etcd:
  port: 2379                       # The usual port of etcd, in place of 7290. Nodes 1 and 2 have 7291 and 7292.
  optional: true
#   bindAddress: 127.0.0.1
#   advertiseAddress: "db0:2379"   # This is an example. By default, the member list has the address of the listener.
#   versionBytesMax: auto

# Without `security`, the ports have no TLS and no authentication, and the node refuses to listen beyond loopback.
# `none` allows that, so that anyone who can connect may do everything.
# security: none
#
# To use TLS on all ports and make clients authenticate (docs/security.md), write this instead. Paths start at the
# directory of this file.
#   > security:
#   >   ca: ca.pem
#   >   certificate: node0.pem
#   >   key: node0.key
#   >   realm: local
#   >   stage: require
#   >   openMetrics: false
#   >   reloadMillis: 30000
#   >   commonNames: false
# To refuse revoked certificates, add this, which has no default:
# >   crl: revoked.crl
# To keep the certificates of etcd's clients (docs/etcd.md), also add these three, which have no default:
# >   etcdCa: etcd/ca.crt
# >   etcdCertificate: etcd/server.crt
# >   etcdKey: etcd/server.key
# If etcd had no users, also name the user as which those certificates act:
# >   etcdUser: etcd

# By default (`auto`), the cluster chooses `lan` for one data center, or `geo` for round trips of up to 300 ms.
# Where a default depends on the profile, this file shows that of `lan`.
# profile: lan

# These settings override the profile. With `geo`, they can turn fast failover off (docs/configuration.md#timing).
# heartbeatMillis: 50
# leaseMillis: 350
# electionTimeoutMillis: {min: 400, max: 700}
# strictLease: false

# Turn this on if two machines can be suspended together (docs/guarantees.md#quorum-reads).
# quorumReads: false

# Clocks and TTLs (docs/guarantees.md).
# clockDriftMax: 0.1
# expiryGraceMillis: 0

# Clusters across regions (docs/regions.md).
# earlyCommit: false
# links:
#   congestionControl: system
#   compress: false
# placement:
#   preferredRegion: us-east1      # This is an example. By default, no region is preferred.
#   settleMillis: 10000
#   byLatency: true                # This is an example. By default, it is on only across regions.
#   byHealth: false

# Limits for clients, replication and the disk (docs/configuration.md#limits-for-clients).
# limits:
#   keyBytesMax: 4096
#   valueBytesMax: 1536 KiB
#   connectionsMax: 10000
#   tunnelsMax: 2500
#   clientRingBytes: 16 MiB
#   sessionsMax: 10000
#   requestWindow: 4096
#   outstandingRequestsMax: 65536
#   outstandingPerConnectionMax: 8192
#   peerQueueBytesMax: 64 MiB
#   batchBytesMax: 1 MiB
#   inflightBytesMax: 8 MiB
#   uncommittedBytesMax: 64 MiB
#   logWindowBytesMax: 16 MiB
#   segmentBytes: 64 MiB
#   diskDeadlineMillis: 3000
#   diskReserveBytes: 64 MiB
#   dataBytesMax: 1048576 GiB

# Turn this on for faster commits within one data center (docs/production-checklist.md#preallocate-the-log).
# preallocateLog: false

# Snapshots, background checks and the history (docs/configuration.md#disk-snapshots-and-scrub).
# snapshots:
#   everyLogBytes: auto
#   keepLogBytes: 64 MiB
#   bytesPerSecondMax: 64 GiB
# scrub:
#   everyMillis: 30000
#   bytesPerSecondMax: 4 MiB
# check:
#   everyMillis: 3600000
# history:
#   bytesMax: 1 GiB

# Logging and threads (docs/configuration.md#logging-and-threads).
# logLevel: info
# dump:
#   enabled: true
#   dumpLinesPerSecond: 2000
#   fileBytesMax: 64 MiB
#   filesKept: 2
#   values: true                   # With `security`, the default is false.
# threading: shared
# ioThreads: auto
