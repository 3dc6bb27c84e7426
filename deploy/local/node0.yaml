# Sample settings for node 0 of a three-node cluster on one machine. Start the node with
#   tenure --conf node0.yaml
# Add --check to validate the file without starting the node. Commented-out settings show their defaults.
# docs/configuration.md has the range and the full description of every setting.

# The ID of this node. It must be the id of one of the members below.
nodeId: 0

# The name of the cluster. The node refuses peers and clients of another cluster.
clusterId: local

# All members of the cluster. Use the same list on every node. To change them later, use `tenure join` and `kv members`.
# Other nodes connect to `peer`, and clients connect to `client`, so both addresses must be reachable for them.
# A member may also have a `region`, such as us-east1, and a `priority` from 0 (the default) to 100.
# Leadership returns to the healthy member with the highest priority.
# With `readLease: true`, a member serves linearizable reads while it follows, and every write waits for it.
# With `readLeasePrefixes: [config/]`, that holds only for keys with these prefixes. It implies `dataFormat: 4`.
members:
  - {id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}
  - {id: 1, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}
  - {id: 2, peer: "127.0.0.1:7102", client: "127.0.0.1:7202"}

# The local address for the peer and client ports. By default, the node binds its own addresses from the list above.
# Use 0.0.0.0 behind NAT or in a container.
# bindAddress: 127.0.0.1

# Ports for Redis clients (docs/redis.md). Each is off unless it is set. Without `security`, anyone who can connect can
# write.
redis:
  port: 7260                       # For ordinary clients. The node forwards commands to the leader.
  clusterPort: 7270                # For Redis Cluster clients. The node redirects them to the leader.
  optional: true                   # If a port is in use, start without it and warn. By default, the start fails.
#   bindAddress: 127.0.0.1         # Use 0.0.0.0 for all interfaces. The top-level bindAddress does not apply here.
#   timeoutMillis: 1500            # A command fails after this time. Keep it below your clients' timeout.
#   readOnlyStalenessMillis: 0     # How stale a GET may be after READONLY. With 0, it is linearizable.
#   databases: {1: "cache:"}       # The key prefix of each database number. Without a prefix, database 0 has all keys.
#   keyspaceNotifications: true    # Whether clients can subscribe to changes of keys.
#   scripts: true                  # Run Lua scripts. With false, only the well-known lock scripts work.
#   scriptMillisMax: 1000          # A script that runs longer gets an error, and has no effect.
#   scriptMemoryBytesMax: 64 MiB   # So does a script that uses more memory. Scripts run in a separate process.

# The port for metrics, health checks and the key API (docs/http.md). It is off unless it is set.
http:
  port: 7280
  optional: true
#   bindAddress: 127.0.0.1

# Without `security`, the ports have no TLS and no authentication, and the node warns if one listens beyond loopback.
# `none` turns off that warning.
# security: none
#
# To use TLS on all ports and make clients authenticate (docs/security.md), write this instead. Paths start at the
# directory of this file.
#   > security:
#   >   ca: ca.pem                   # The trusted CAs.
#   >   certificate: node0.pem       # This node's certificate.
#   >   key: node0.key               # Its key, unencrypted.
#   >   realm: local                 # The name in all certificates of the cluster. By default, it is the clusterId.
#   >   stage: require               # A running cluster moves to TLS through accept, connect and require.
#   >   openMetrics: false           # With true, /metrics needs no certificate or token.
#   >   reloadMillis: 30000          # How often the three files are read again.

# The node keeps its data in logs_node_<nodeId> inside this directory. A relative path starts at the working directory.
dataDir: assignment

# Keep up to 64 KiB of spaces at the end of logs.txt, so that a commit waits for one disk write instead of two or three.
# `tail -f logs.txt` then misses new lines.
# preallocateLog: false

# The timing profile: `lan` for one data center, `geo` for round trips of up to 300 ms, or `assignment` for leases of 2
# to 10 seconds.
#              heartbeatMillis        leaseMillis   electionTimeoutMillis   strictLease
#   lan                      50               350                400..700         false
#   geo                     150              1000              1400..2200         false
#   assignment  leaseMillis / 4, up to 1000  8000             5000..10000          true
profile: lan

# These settings override the profile. With `geo`, each of them turns fast failover off (docs/configuration.md#timing).
# heartbeatMillis: 50
# leaseMillis: 350
# electionTimeoutMillis: {min: 400, max: 700}

# With true, the leader adapts the timing to the round-trip times that it measures, which speeds up failover across
# regions. Leases are never shorter than those of `lan`. Use the same value on all nodes. The profile `assignment` does
# not allow it.
# adaptiveTiming: false

# With true, a leader without a valid lease refuses reads and writes. With false, it serves both by contacting a
# majority.
# strictLease: false

# With true on every member, a majority confirms each linearizable read, so that no clock can make it stale. Use it on
# virtual machines that may be suspended or live-migrated (docs/guarantees.md). It cannot be used with read leases.
# quorumReads: false

# With true, a distant follower confirms writes to its nearby clients, which saves them a round trip. In exchange,
# linearizable reads of a key wait for a write to it that is in flight (docs/regions.md). The leader's value counts. It
# cannot be used with strictLease.
# earlyCommit: false

# The first delete, condition or transaction upgrades the cluster to storage format 2. The first change of members,
# user, read lease or atomic write of over 1,000 keys upgrades it to format 3. Neither upgrade can be undone. With 1 or
# 2 on any member, such requests are refused, so that you can still roll back to an older version (docs/upgrading.md).
# With 3 or 4, `kv upgrade-format` cannot go beyond that format.
# formatMax: 5

# A new cluster starts in this format. In 4, binary values are faster, and read leases can cover prefixes. In 5, which
# version 0.8.0 cannot read, locks and registrations are also renewed without writing to disk. With `auto`, requests
# upgrade the cluster only as far as format 3.
# dataFormat: auto

# The largest error in the rate of this machine's clock, up to 0.2. The default of 10% covers the 8.33% by which chrony
# may slew a clock. The usable lease shrinks by about twice this fraction. Each node may have its own value.
# clockDriftMax: 0.1

# How long a new leader keeps overdue keys, so that their clients can still renew them, up to 60000. 0 turns this off.
# expiryGraceMillis: 0

# With `shared`, one thread runs the network, the Raft core and the state machine, which is best on few cores.
# With `dedicated`, each has its own thread.
# threading: shared

# The threads that read, write and encrypt for the client and Redis ports. With 0, the network thread does that work.
# `auto` is half of the cores and at most 8, or 0 with fewer than four cores.
# ioThreads: auto

# dump.txt is a trace of elections, votes, leases, requests and commits.
# dump:
#   enabled: true
#   dumpLinesPerSecond: 2000       # The rate limit for lines about log entries and requests. Other lines are not
#                                  # limited.
#   fileBytesMax: 64 MiB           # At this size, dump.txt is rotated to dump.1.txt.
#   filesKept: 2                   # The number of rotated files to keep.
#   values: true                   # Whether values are shown. With `security`, the default is false.

# limits:
#   keyBytesMax: 4096                  # The maximum key size. It cannot be raised.
#   valueBytesMax: 1 MiB               # The maximum value size, up to 8 MiB.
#   connectionsMax: 10000              # The maximum number of client connections on each port.
#   tunnelsMax: 2500                   # The maximum number of connections carried to other members. 0 allows none.
#   clientRingBytes: 16 MiB            # The size of the request queue. When it is full, clients receive BUSY.
#   sessionsMax: 10000                 # The number of client sessions that are remembered to deduplicate retried
#                                      # writes.
#   requestWindow: 4096                # The maximum number of writes in flight in one session.
#   outstandingRequestsMax: 65536      # The maximum number of requests in flight. Further requests receive BUSY.
#   outstandingPerConnectionMax: 8192  # With this many requests in flight on a connection, the node stops reading from
#                                      # it.
#   peerQueueBytesMax: 64 MiB          # The size of the send queue for one peer.
#   batchBytesMax: 1 MiB               # The maximum size of the log entries in one message to a peer.
#   inflightBytesMax: 8 MiB            # The maximum size of the entries that were sent to a peer and are not yet on its
#                                      # disk.
#   uncommittedBytesMax: 64 MiB        # The maximum size of all uncommitted entries. Further writes receive BUSY.
#   logWindowBytesMax: 16 MiB          # The memory for recent entries that lagging followers need. Older ones are read
#                                      # from disk.
#   segmentBytes: 64 MiB               # At this size, logs.txt is rolled and a new log segment begins.
#   diskDeadlineMillis: 3000           # A leader steps down if a disk write takes longer than this.
#   diskReserveBytes: 64 MiB           # The free space that is reserved for votes and leases. With less, writes are
#                                      # refused.
#   dataBytesMax: 1048576 GiB          # A disk quota for the data directory, including the reserve. The default means
#                                      # no quota.

# A snapshot (snapshot.txt) holds all keys and values as of one log entry. The node deletes older log segments after it
# writes one.
# snapshots:
#   everyLogBytes: auto                # Write a snapshot after this much log, or after the size of the last snapshot if
#                                      # that is larger. `auto` is 128 MiB, and up to 256 MiB more with large values.
#                                      # Version 0.4.0 refuses that word, so leave it out if you may roll back.
#   keepLogBytes: 64 MiB               # Keep this much log from before the snapshot, for lagging followers.
#   bytesPerSecondMax: 64 MiB          # The rate limit for writing a snapshot and for sending one to a peer.

# The scrub verifies the node's files in the background. If the log or the snapshot is corrupt, the node stops serving
# until it has repaired the file from its peers.
# scrub:
#   everyMillis: 30000                 # The minimum time between the starts of two passes.
#   bytesPerSecondMax: 4 MiB           # The rate limit for reading.

# The consistency check compares the data of all members, also after one has started (docs/failures.md).
# check:
#   everyMillis: 3600000               # The time between two automatic checks. 0 turns them off.

# The history lets you read and restore earlier values, including deleted ones (docs/history.md).
# history:
#   bytesMax: 1 GiB                    # The disk space for old log segments and snapshots. 0 keeps none.

# The connections to other members (docs/regions.md).
# links:
#   congestionControl: system          # With bbr, the default of the profile geo, lost packets cost little throughput.
#                                      # It needs Linux.
#   compress: false                    # With true, compress entries and snapshots between regions. Their lengths show
#                                      # through TLS.

# Placement moves leadership automatically, without client errors (docs/regions.md). Use the same values on all nodes.
# placement:
#   preferredRegion: us-east1          # Prefer members in this region, whatever their priority. By default, no region
#                                      # is preferred.
#   settleMillis: 10000                # How long a better member must have been healthy before leadership moves to it.
#   byLatency: false                   # With true, prefer the member that gives clients clearly lower latency (see `kv
#                                      # placement`).
#   byHealth: false                    # With true (profile geo), leave a member with bad links or a slow disk.

# One of error, warn, info, debug and trace.
# logLevel: info
