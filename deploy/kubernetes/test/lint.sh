#!/usr/bin/env bash
# The quick checks of the chart, which CI runs: helm lint and the rendering of its main variants, its refusal of bad
# values, its alerts, the scripts of its Jobs, and a node's check of the rendered settings. It needs a built node.jar
# and promtool. Without helm in the PATH, it installs one with micromamba.
set -euo pipefail
chart="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
export KUBECONFIG="$work/no-cluster"

fail() {
  echo "lint.sh: $*" >&2
  exit 1
}

if ! command -v helm > /dev/null; then
  command -v micromamba > /dev/null || fail "install helm, or micromamba to have it installed"
  micromamba create -q -y -p "$work/helm" -c conda-forge kubernetes-helm
  PATH="$work/helm/bin:$PATH"
fi

render() { helm template db "$chart" --namespace apps --api-versions monitoring.coreos.com/v1/PrometheusRule "$@"; }

# The chart must render exactly these kinds besides those that it always has, and each of the texts.
variant() { # VALUES KINDS TEXT...
  local kinds text
  helm lint --strict --quiet "$chart" --set "$1"
  render --set "$1" > "$work/rendered"
  kinds="$(awk '/^# Source:/ { skips = /sync-check|init-job/ } !skips && /^kind: / { print $2 }' "$work/rendered" \
    | grep -vxE 'ConfigMap|Service|StatefulSet|PodDisruptionBudget' | LC_ALL=C sort | xargs)"
  [ "$kinds" = "$2" ] || fail "$1 renders '$kinds' instead of '$2'"
  for text in "${@:3}"; do
    grep -qF -- "$text" "$work/rendered" || fail "$1 does not render: $text"
  done
}

refused() { # VALUES TEXT
  if render --set "$1" > "$work/rendered" 2>&1; then fail "$1 is accepted"; fi
  grep -qF -- "$2" "$work/rendered" || fail "the refusal of $1 does not mention $2: $(cat "$work/rendered")"
}

version="$(java -jar "$chart/../../node/target/node.jar" --version)"
variant replicas=3 "Job Job Role RoleBinding ServiceAccount" "tenure:${version#tenure }\"" "verbs: [create]" "realm: db-tenure.apps" \
  "initialDelaySeconds: 30" 'preStop: {exec: {command: [sleep, "5"]}}' "GracePeriodSeconds: 35" "activeDeadlineSeconds: 1800"
variant tls.mode=none,replicas=1,serviceMonitor.enabled=true,image.repository=localhost:5000/tenure "Job ServiceMonitor" \
  "security: none" 'cluster: "db-tenure-0.db-tenure-pods.apps.svc:7200"'
variant tls.mode=cert-manager,tls.issuerRef.name=ca,antiAffinity=required,serviceMonitor.enabled=true \
  "Certificate Certificate Certificate Job ServiceMonitor" '["*.db-tenure-pods.apps.svc",' urn:tenure:db-tenure.apps:monitor \
  requiredDuringScheduling "scheme: https" '"*.db-tenure-pods.apps.svc.cluster.local"'
variant tls.mode=cert-manager,tls.createIssuer=true "Certificate Certificate Certificate Certificate Issuer Issuer Job" \
  "rotationPolicy: Never" "duration: 87600h" "issuerRef: {kind: Issuer, name: db-tenure-issuer}"
# An upgrade with --reuse-values lacks the values that are newer than the installed chart.
backups=tls.mode=none,backup.enabled=true,backup.claim=b,serviceMonitor.enabled=true
variant "$backups,backup.timeoutSeconds=null,shutdownDelaySeconds=null,tls.createIssuer=null" "CronJob Job PrometheusRule ServiceMonitor" \
  "activeDeadlineSeconds: 10800" '[sleep, "5"]'
variant 'tls.mode=secrets,tls.secrets.node=own,tls.caConfigMap=cas,backup.enabled=true,backup.claim=b,image.pullSecrets={r},nodeSelector.a=b' \
  "CronJob Job" 'secretName: "own"' 'name: "cas"' 'name: "r"' "a: b"
variant tls.mode=secrets,clusterId=new,restore.claim=b,restore.file=f,restore.withoutUsers=true "Job Job PersistentVolumeClaim" \
  "replicas: 0" --without-users "sync-options: Prune=false,Delete=false" 'restoreFile: "f"'

variant 'tls.mode=none,settings.earlyCommit=true,readLeasePrefixes={config/,a b}' "Job Job" \
  "earlyCommit: true" '"--read-lease-prefix=config/"' '"--read-lease-prefix=a b"'

variant tls.mode=none,quorumReads=true,preallocateLog=true Job "    quorumReads: true" "    preallocateLog: true"
for value in false null; do
  variant "tls.mode=none,quorumReads=$value,preallocateLog=$value" Job
  ! grep -q quorumReads "$work/rendered" || fail "quorumReads=$value turns the setting on"
  ! grep -q preallocateLog "$work/rendered" || fail "preallocateLog=$value turns the setting on"
done

variant tls.mode=none,etcd.enabled=true,ports.etcd=null,networkPolicy.enabled=true,'readLeasePrefixes={a/}' "Job Job NetworkPolicy" \
  "{name: etcd, port: 2379}" "{name: etcd, port: 2379, targetPort: etcd}" "{name: etcd, containerPort: 2379}" "      port: 2379" \
  "{port: etcd}" 'from: [{"podSelector":{}}]'
variant tls.mode=none,networkPolicy.enabled=true,networkPolicy.clients[0].ipBlock.cidr=10.0.0.0/8,etcd=null "Job NetworkPolicy" \
  'from: [{"ipBlock":{"cidr":"10.0.0.0/8"}}]'
! grep -q etcd "$work/rendered" || fail "an upgrade with --reuse-values opens the etcd port"

announced=etcd.enabled=true,settings.etcd.advertiseAddress
variant "$announced=db.example.com:2379" "Job Job Role RoleBinding ServiceAccount" "localhost,db.example.com"
variant "$announced=10.0.0.1:2379,tls.mode=cert-manager,tls.issuerRef.name=ca" "Certificate Certificate Certificate Job" \
  '"localhost"]' 'ipAddresses: ["10.0.0.1"]'

for values in networkPolicy=null settings.dataFormat=null; do
  variant "tls.mode=none,$values" Job
  ! grep -qE '^ +(dataFormat|profile|earlyCommit|priority):' "$work/rendered" || fail "$values renders a setting that nobody has asked for"
done

# A hook would wait for the pods, which wait for kv init.
render --show-only templates/init-job.yaml > "$work/rendered"
! grep -q helm.sh/hook "$work/rendered" || fail "kv init runs in a hook"
grep -q 'kv init --single-member' "$work/rendered" || fail "kv init may not found the cluster on the first pod"
[[ "$(render --is-upgrade)" != *"kv init"* ]] || fail "an upgrade runs kv init"
[[ "$(render --set clusterId=new,restore.claim=b,restore.file=f)" != *"kv init"* ]] || fail "a restore runs kv init"

refused preallocateLog=true,settings.preallocateLog=false "remove settings.preallocateLog"
refused quorumReads=yes quorumReads
refused quorumReads=true,settings.quorumReads=false "remove settings.quorumReads"
refused 'quorumReads=true,readLeasePrefixes={config/}' "cannot be combined with quorumReads"
refused replicas=0 replicas
refused replica=5 replica
refused tls.mode=off mode
refused tls.mode=cert-manager tls.issuerRef.name
refused tls.mode=cert-manager,tls.issuerRef.name= tls.issuerRef.name
refused tls.secrets.node=same,tls.secrets.root=same "must differ"
refused resources.limits=null resources.limits.memory
refused resources.limit.memory=4Gi limit
refused image.repository=tenure:1 image.tag
refused ports.http=7200 "must all differ"
refused settings.http.port=80 "remove settings.http.port"
refused etcd.enabled=true,ports.etcd=7200 "must all differ"
refused settings.etcd.port=2379 "remove settings.etcd.port"
refused settings.security=none "set tls.mode to none"
refused backup.enabled=true backup.claim
refused restore.file=f,restore.claim=b clusterId
refused tls.createIssuer=true tls.mode=cert-manager
refused tls.mode=cert-manager,tls.createIssuer=true,tls.issuerRef.name=ca either
refused enabled=false "parent chart"

mkdir -p "$work/parent/charts"
cp -R "$chart" "$work/parent/charts/tenure"
echo '{apiVersion: v2, name: parent, version: 1.0.0, dependencies: [{name: tenure, version: "*", condition: tenure.enabled}]}' \
  > "$work/parent/Chart.yaml"
[[ "$(helm template db "$work/parent" --set tenure.enabled=true)" == *StatefulSet* ]] || fail "a parent chart cannot turn the chart on"
helm template db "$work/parent" --set tenure.enabled=false > /dev/null || fail "a parent chart cannot turn the chart off"

command -v promtool > /dev/null || fail "install promtool, which Debian has in the package prometheus"
render --set "$backups,backup.timeoutSeconds=3600" --show-only templates/backup-alerts.yaml | sed '1,/^spec:/d' > "$work/rules.yaml"
cp "$chart/test/backup-alerts.yaml" "$work"
promtool test rules "$work/backup-alerts.yaml" > "$work/checked" 2>&1 || fail "the alerts for backups are wrong: $(cat "$work/checked")"

# shellcheck source=deploy/kubernetes/test/jobs.sh
. "$chart/test/jobs.sh"

# Runs the check before an upgrade as it is rendered, with its files in $work. Without OLD_REPLICAS, it checks only the
# settings.
check_upgrade() { # VALUES
  local settings
  settings="$(render --set "$1" --show-only templates/upgrade-check-job.yaml | sed -n 's/.*NEW_SETTINGS, value: "\(.*\)"}$/\1/p')"
  PATH="$chart/../bin:$PATH" NAME=db DOMAIN=pods PEER_PORT=7100 CLIENT_PORT=7200 NEW_SETTINGS="$(printf '%b' "${settings//\/tmp/$work}")" \
    bash <(sed "s|/tmp/|$work/|" "$chart/scripts/check-upgrade.sh") > "$work/checked" 2>&1
}

check_upgrade settings.profile=geo,quorumReads=true,etcd.enabled=true,settings.etcd.advertiseAddress=db:2379 || fail "the check before an upgrade refuses valid settings: $(cat "$work/checked")"
if check_upgrade settings.profle=geo; then fail "the check before an upgrade accepts an unknown setting"; fi
grep -qF profle "$work/checked" || fail "the check before an upgrade does not name the unknown setting: $(cat "$work/checked")"

render --set tls.mode=none,settings.limits.valueBytesMax=2000000 --show-only templates/settings.yaml \
  | sed -n '/node.yaml: |/,$ s/^    //p' | sed "s|/var/lib/tenure|$work/data|" > "$work/node.yaml"
java -jar "$chart/../../node/target/node.jar" join --check --conf "$work/node.yaml" --cluster a:7200 --peer a:7100 --client a:7200 > /dev/null
echo "the Helm chart has passed its checks"
