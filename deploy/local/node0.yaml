# Node 0 of a cluster of three on one machine. Start it with
#   java -jar node/target/node.jar --conf deploy/local/node0.yaml
# and check it, without starting it, by adding --check. What stands behind a # is the default.

# Who this node is: the id of one of the members below.
nodeId: 0

# Name of the cluster. Nodes and clients of another cluster are refused.
clusterId: local

# All nodes of the cluster, the same list on each of them. `peer` is the address at which other nodes reach it,
# `client` the one for clients; both are also told to others, so they must be reachable from there.
members:
  - {id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}
  - {id: 1, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}
  - {id: 2, peer: "127.0.0.1:7102", client: "127.0.0.1:7202"}

# A member may have two more, the same on each node: `region`, a word such as us-east1, and `priority`, 0 (default) to 100. Leadership
# returns by itself to the member of highest priority that is well; see placement below.

# Host or IP address to listen on for peers and clients, if it is not the one above: 0.0.0.0 for all of this machine, where
# members are known by an address that a router translates.
# bindAddress: 127.0.0.1

# Listeners for Redis clients (docs/redis.md), each off unless its port is named. They have no passwords: whoever reaches them can write.
redis:
  port: 7260                       # for any client: forwards what the leader must do
  clusterPort: 7270                # for clients of Redis Cluster: sends them to the leader
  optional: true                   # a port that can't be had leaves its listener off, with a warning; by default the start is refused
#   bindAddress: 127.0.0.1         # 0.0.0.0 for all of this machine; the bindAddress above does not count here
#   timeoutMillis: 1500            # then a command is answered with an error; keep it below the time-out of your clients
#   readOnlyStalenessMillis: 0     # how old the data of a GET after READONLY may be; 0: linearizable

# The listener for metrics, health and keys as JSON (docs/http.md), likewise.
http:
  port: 7280
  optional: true
#   bindAddress: 127.0.0.1

# Folder for the data, seen from where the node is started. This node keeps its own below it: assignment/logs_node_0.
dataDir: assignment

# Timing: `lan` for one data centre, `geo` for regions up to 300 ms apart, `assignment` for leases of 2 to 10 seconds.
#              heartbeatMillis        leaseMillis   electionTimeoutMillis   strictLease
#   lan                      50               350                400..700         false
#   geo                     150              1200              1400..2200         false
#   assignment  leaseMillis / 4, up to 1000  8000             5000..10000          true
profile: lan

# Each of these takes the place of what the profile says.
# heartbeatMillis: 50
# leaseMillis: 350
# electionTimeoutMillis: {min: 400, max: 700}

# true: the values above are only what timing begins with; from there it fits itself to the round trips that the leader measures, with
# `kv status` telling what it is; leases are never shorter than those of lan. Set it on all nodes alike; not with profile assignment.
# Between regions it makes for a faster failover.
# adaptiveTiming: false

# true: without a lease, the leader refuses reads and writes. false: it then does both by asking a majority.
# strictLease: false

# The first delete, condition or transaction switches the cluster to format 2, which release 0.1.0 can't read. With 1 on any member these
# are refused, and nodes can go back.
# formatMax: 2

# How far the clock of this machine may run too fast or too slow: 0.1 is 10 %, which covers the 8.33 % by which chrony may correct it.
# Up to 0.2. Leases shrink by twice as much. Each node answers for its own clock: the others may have another value.
# clockDriftMax: 0.1

# `shared`: network, core and applier take turns on one thread, best on few cores. `dedicated`: each has its own.
# threading: shared

# dump.txt tells elections, votes, leases, requests and commits as they happen.
# dump:
#   enabled: true
#   dumpLinesPerSecond: 2000       # of statements on entries and requests; the others are never left out
#   fileBytesMax: 64 MiB           # then dump.txt becomes dump.1.txt
#   filesKept: 2                   # dump.1.txt, dump.2.txt

# limits:
#   keyBytesMax: 4096                  # longest key, in bytes of UTF-8; it can't be more
#   valueBytesMax: 1 MiB               # longest value, up to 8 MiB
#   connectionsMax: 10000              # of clients
#   clientRingBytes: 16 MiB            # requests that wait for the core; if it is full, clients are told BUSY
#   sessionsMax: 10000                 # client sessions remembered, so that a repeated write has one effect
#   requestWindow: 4096                # writes of one session that may be under way
#   outstandingRequestsMax: 65536      # requests under way in this node; beyond them, clients are told BUSY
#   outstandingPerConnectionMax: 8192  # requests under way of one connection; beyond them, it is not read from
#   peerQueueBytesMax: 64 MiB          # bytes that wait for the link to one node
#   batchBytesMax: 1 MiB               # entries in one message to another node
#   inflightBytesMax: 8 MiB            # entries sent to a node and not yet on its disk
#   uncommittedBytesMax: 64 MiB        # entries not yet committed; beyond them, clients are told BUSY
#   logWindowBytesMax: 16 MiB          # entries kept in memory for nodes that lag; older ones are read from disk
#   segmentBytes: 64 MiB               # size at which logs.txt is put aside and a new one begun
#   diskDeadlineMillis: 3000           # a write that takes longer means that the disk is stalled: give up leadership
#   diskReserveBytes: 64 MiB           # kept free for votes and leases; with less left on the disk, writes are refused
#   dataBytesMax: 1048576 GiB          # what this node's folder may hold, the reserve included; with this much, only the disk decides

# Snapshots (snapshot.txt): the state at one entry. Log files wholly below one are deleted, less what is kept for nodes that lag.
# snapshots:
#   everyLogBytes: 128 MiB             # log after which the next is written; or the size of the last one, if that is larger; the first
#                                      # waits for up to twice that, as the nodes take turns
#   keepLogBytes: 64 MiB               # log kept below a snapshot
#   bytesPerSecondMax: 64 MiB          # how fast one is written, and sent to another node

# Scrub: a running node reads its own files again and again. What has changed on the disk since it was written (rot) is mended
# from the other nodes; until then the node takes no part.
# scrub:
#   everyMillis: 30000                 # shortest time between the beginnings of two passes; longer with much data, as a node
#                                      # reads for a quarter of the time at most
#   bytesPerSecondMax: 4 MiB           # how fast it reads

# Placement: where leadership goes by itself, handed over as by `kv transfer`, so that clients see no error. Set it on all nodes alike.
# placement:
#   preferredRegion: us-east1          # members there come before all others, whatever their priority; none by default
#   settleMillis: 10000                # for how long a better leader must have been well, and the present one have led; doubled up to six
#                                      # times for a member that does not take over, or leads for less than ten times as long
#   byLatency: false                   # true: among members that are equal else, leadership goes where clients would wait clearly less, by
#                                      # measured round trips; `kv placement` shows them

# error, warn, info, debug or trace.
# logLevel: info
