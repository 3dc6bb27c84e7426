# shellcheck shell=bash
# Runs the first commands of deploy/gcp/README.md, and checks the machines. GcpClusterIT runs it in sandbox.sh.
# shellcheck source=deploy/gcp/test/steps.sh
. deploy/gcp/test/steps.sh || exit 1

[ "$(sed -n '/run by a test/,/^```$/s|^deploy/gcp/cluster.sh ||p' deploy/gcp/README.md | paste -sd,)" \
  = "make --dry-run,make,deploy,check,delete" ]
gcp make --dry-run
gcp make --jvm -Xmx128m --etcd
gcp deploy
said "The cluster is secured"
# The member list gives etcdctl the other endpoints, for which the certificates must be valid too.
bash -ec "$(grep -E '^  (\. |etcdctl )' said | sed 's/member list$/endpoint health --cluster --command-timeout 1m --dial-timeout 1m/')" > healthy 2>&1 \
  || { cat healthy && false; }
[ "$(grep -c '^https://127.0.0.1[0-2]:729[0-2] is healthy' healthy)" = 3 ]
grep -q tcp:7290-7292 /mnt/cloud/things
on 1 '! ls /var/lib/tenure && ! cat /etc/tenure/node1.tls/node.key'
on 1 'grep -x "nodeId: 1" /etc/tenure/node1.yaml && ! grep -E "profile|earlyCommit|priority" /etc/tenure/node1.yaml'
on 1 'sudo grep -x tcp_bbr /etc/modules-load.d/tenure.conf'
if grep -qw bbr /proc/sys/net/ipv4/tcp_allowed_congestion_control; then slow_start=1; else slow_start=0; fi
[ "$(cat /proc/sys/net/ipv4/tcp_slow_start_after_idle)" = "$slow_start" ]
gcp check
disconnect
echo yes | gcp delete
[ ! -s /mnt/cloud/things ]
echo "all steps have passed"
