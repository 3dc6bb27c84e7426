# shellcheck shell=bash
# Operates a secured cluster from its creation to the restore of its backup. GcpClusterIT runs it in sandbox.sh.
# shellcheck source=deploy/gcp/test/steps.sh
. deploy/gcp/test/steps.sh || exit 1

from_manual() { # PAGE TEXT: runs the command with this text on node 0
  on 0 "$(grep -m 1 -E "^ +[^ ].*$2" "docs/$1.md" | sed 's|/opt/tenure-[0-9.]*|/opt/tenure|' || echo false)"
}

gcp make --jvm -Xmx128m
gcp deploy --secure
printf precious | gcp kv -- set k --file -

cp tenure-gcp/certs/127.0.0.11.key old.key
gcp renew-certs
on 1 'sudo -u tenure cat /etc/tenure/node1.tls/node.key'
cmp said tenure-gcp/certs/127.0.0.11.key
[ "$(cat said)" != "$(cat old.key)" ]

from_manual members 'node0.yaml --check'
from_manual failures 'systemctl stop'
from_manual failures 'tenure verify --data'
from_manual failures 'tenure rejoin --conf'

disconnect
GCLOUD_STANDIN_DOWN=us-east1 refused replace-node 0 3 --zones us-west1-b --yes
said "^3 +VOTER .* us-west1"
said "the change of members is complete, but .* billed: tenure-0"

on 1 "echo 'echo Welcome' >> .bashrc"
gcp kv -- backup "my backup"
[ "$(stat -c %a "my backup")" = 600 ]
on 1 'sudo find /var/lib/tenure ! -user tenure; sudo grep -rlI "PRIVATE KEY" /{etc,opt,var/lib}/tenure ~ /dev/shm'
[ "$(cat said)" = $'Welcome\n/etc/tenure/node1.tls/node.key' ]
gcp stop
disconnect
echo yes | gcp delete
[ ! -s /mnt/cloud/things ]
[ ! -e tenure-gcp ]

gcp make --regions us-east1,europe-west1 --jvm -Xmx128m --quorum-reads --machine-type e2-medium
gcp deploy --secure --restore "my backup" --etcd
said "^1 +VOTER "
if deploy/ssh/cluster.sh deploy --inventory tenure-gcp/inventory --certs tenure-gcp/certs > said 2>&1; then exit 1; fi
said "has quorum reads; no node was changed"
refused deploy --restore "my backup" --cluster-id second
said "has data, so nothing was restored"

gcp deploy
said "node 1 stopped"
refused upgrade --node-jar client/target/kv.jar
said "is not Tenure's node.jar"
refused deploy --node-jar node/target/node.jar
said "is only for upgrade"
{ printf PK && cat node/target/node.jar; } > "other node.jar" # a jar may have any prefix
gcp upgrade --node-jar "other node.jar"
on 1 'cksum < /opt/tenure/lib/node.jar'
said "^$(cksum < "other node.jar")$"
gcp upgrade
said "security stage: require on nodes 0, 1"
on 1 'grep "^TENURE_JVM=-Xmx128m" /etc/tenure/node1.env'
on 1 'cmp /opt/tenure/lib/node.jar /mnt/repo/node/target/node.jar'
on 1 'grep -x "quorumReads: true" /etc/tenure/node1.yaml'
gcp check
gcp kv -- get k
said '^precious$'
# shellcheck source=/dev/null
. tenure-gcp/certs/env.sh
etcdctl --endpoints "$(awk '$1 == 1 { print $3 }' tenure-gcp/inventory):7291" --cacert "$TENURE_CA" --cert "$TENURE_CERT" \
  --key "$TENURE_KEY" --command-timeout 1m --dial-timeout 1m get k > said 2>&1
said '^precious$'
echo "all steps have passed"
