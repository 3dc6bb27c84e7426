# shellcheck shell=bash
# Loses two of three secured machines and recovers, and then loses all data disks and restores a scheduled backup.
# deploy/check-release.sh runs it in sandbox.sh.
# shellcheck source=deploy/gcp/test/steps.sh
. deploy/gcp/test/steps.sh || exit 1

over_ssh() {
  echo "$SECONDS s: over ssh: $*" >&2
  deploy/ssh/cluster.sh "$1" --inventory tenure-gcp/inventory --certs tenure-gcp/certs --jvm -Xmx128m "${@:2}" > said 2>&1
}
# The application's token and its copy of the CA must outlast every disaster.
as_app() {
  java -jar client/target/kv.jar --ca ca.pem --token-file app.token --timeout 60s \
    --cluster "$(awk '!/^#/ { print $3 ":" 7200 + $1 }' tenure-gcp/inventory | paste -sd,)" "$@"
}
has_all_data() {
  as_app export | cmp - expected
  gcp kv -- members
  [ "$(grep -c ' VOTER ' said)" = 3 ]
}
checksums() { on "$1" "sudo sh -c 'cd /var/lib/tenure/$2 && find . -type f | sort | xargs cksum'"; } # ID DIRECTORY
break_start() { on "$1" "sudo sed -i '1a [ \$1 != enable ] || exit 1' /usr/local/bin/systemctl"; }
repair_start() { on "$1" 'sudo sed -i 2d /usr/local/bin/systemctl'; }

gcp make --jvm -Xmx128m
gcp deploy --secure
cp tenure-gcp/certs/ca.pem .
deploy/gcp/cluster.sh kv -- user add app --write '' > app.token
seq 500 | sed 's/.*/{"key": "k&", "value": "v &"}/' | as_app import -
gcp schedule-backups --keep 2
on 1 'ls /run/systemd/system/tenure-backup@1.timer.enabled && ! cat /etc/tenure/backup1.token'
on 1 'cat /var/lib/prometheus/node-exporter/tenure-backup-1.prom'
said '^tenure_backup_last_success_timestamp_seconds\{node="1"\} [1-9]'

recover=(recover --without 0 --without 2 --cluster-id second --zones "us-west1-b,us-central1-b")
refused "${recover[@]}" --yes
said "has a leader, so it needs no recovery"

echo "Two machines are lost."
on 0 'sudo systemctl stop tenure@0'
as_app set late "only on nodes 1 and 2"
as_app export > expected
on 2 'sudo systemctl stop tenure@2'
on 1 "echo 'echo Welcome' >> .bashrc"
echo no | refused recover --cluster-id second
said "It gets the data of node 1"
disconnect
export GCLOUD_STANDIN_DOWN=us-east1
echo no | refused "${recover[@]}"
said "tokens that were removed .* come back"
said "To cancel it, .* remove-node 3 4 .* rm tenure-gcp/replacements"
on 1 'systemctl is-active --quiet tenure@1 && sudo systemctl stop tenure@1'
checksums 1 logs_node_1
cp said checksums

# The run is interrupted before the first new node starts, and again before the last one does.
break_start 1
echo yes | refused "${recover[@]}"
said "node 1 did not start"
repair_start 1
break_start 4
refused "${recover[@]}" < /dev/null
said "node 4 did not start"
repair_start 4
gcp "${recover[@]}" < /dev/null
has_all_data
checksums 1 logs_node_1.before-second
cmp said checksums
[ "$(stat -c %a tenure-gcp/before-second.backup)" = 600 ]
over_ssh recover --cluster-id second
said "was already complete"
unset GCLOUD_STANDIN_DOWN
gcp remove-node 0 2 --yes
[ "$(grep -c '^instances' /mnt/cloud/things)" = 3 ]

echo "The timer of one host cannot be updated, and all hosts keep taking backups."
on 3 'sudo mkdir -p /opt/tenure/bin/kv.new/kv'
gcp deploy
repeat="$(sed -n 's/.*warning: deploy has succeeded.* run: //p' said)"
on 3 'sudo rm -r /opt/tenure/bin/kv.new'
for id in 1 3; do on "$id" "sudo systemctl start tenure-backup@$id"; done
bash -c "$repeat" > said 2>&1
said "node 3 keeps 2 daily backups"
gcp kv -- user list
[ "$(grep -c backup-timer said)" = 1 ]

echo "All data disks are lost."
as_app set later "after the recovery"
as_app export > expected
on 4 'sudo systemctl start tenure-backup@4'
gcp stop
for id in 1 3 4; do on "$id" "sudo rm -r /var/lib/tenure/logs_node_$id"; done
refused recover --cluster-id third --yes
said "skipping /var/lib/tenure/logs_node_4: tenure verify exited with 1: .*logs_node_4"
said "Copy them to another machine first"
echo no | refused delete
said "the backups on the machines"
on 4 'sudo ls /var/lib/tenure-backups/4'
ssh -F tenure-gcp/ssh_config tenure-4 sudo cat "/var/lib/tenure-backups/4/$(tail -n 1 said)" > scheduled.backup
over_ssh remove --yes
over_ssh deploy --cluster-id third --restore scheduled.backup
has_all_data
on 4 'sudo ls /var/lib/tenure-backups/4'
said '^second-'
said '^third-'

echo "Two data disks are lost, and the survivor keeps running."
for id in 1 3; do on "$id" "sudo systemctl stop tenure@$id && sudo rm -r /var/lib/tenure/logs_node_$id"; done
over_ssh recover --cluster-id fourth --yes
has_all_data
over_ssh schedule-backups --keep 0
on 4 '! ls /run/systemd/system/*.enabled && ! ls /etc/tenure/backup*'
gcp kv -- user list
[ "$(grep -c backup-timer said)" = 0 ]

echo "A cluster without systemd and TLS loses one of its two members."
over_ssh remove --yes
grep -v '^4 ' tenure-gcp/inventory > tenure-gcp/plain
plain=(--inventory tenure-gcp/plain --certs none --runner nohup)
over_ssh deploy "${plain[@]}" --insecure
over_ssh kv "${plain[@]}" -- set k precious
over_ssh schedule-backups "${plain[@]}" || true
said "runs without systemd"
on 1 'bash tenure/node.sh remove 1'
over_ssh recover "${plain[@]}" --cluster-id fifth --yes
said "^1 +VOTER"
over_ssh kv "${plain[@]}" -- get k
said '^precious$'

echo "The best survivor is lost after an interrupted recovery has saved its data."
on 1 'cp -a tenure/data/logs_node_1 behind'
over_ssh kv "${plain[@]}" -- set k newest
over_ssh stop "${plain[@]}"
on 1 'cd tenure/data && mv logs_node_1 logs_node_1.before-sixth && mv ~/behind logs_node_1'
over_ssh recover "${plain[@]}" --cluster-id sixth --yes || true
said "node 1 was not retired"
on 1 'rm -r tenure/data/logs_node_1.before-sixth'
on 3 'rm -r tenure/data/logs_node_3'
over_ssh recover "${plain[@]}" --cluster-id seventh < /dev/null || true
said "an interrupted recovery saved tenure-gcp/before-sixth.backup"
over_ssh recover "${plain[@]}" --cluster-id sixth --yes
over_ssh kv "${plain[@]}" -- get k
said '^newest$'
echo "all steps have passed"
