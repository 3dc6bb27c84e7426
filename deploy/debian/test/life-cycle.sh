#!/usr/bin/env bash
# Installs, runs, upgrades and removes the packages. check.sh runs this script in a private root, with its files in
# /mnt. systemd does not run there, so the stand-in of deploy/ssh/test starts what the unit says.
set -Eeuo pipefail
[ "${TENURE_SANDBOX:-}:$0" = inside:/mnt/life-cycle.sh ] || { echo "Run check.sh instead of this script." >&2 && exit 1; }
cd /mnt
exec 3>&1 > log 2>&1
trap 'tail -n 40 log /run/systemd/system/*.journal >&3 || true; echo "line $LINENO failed: $BASH_COMMAND" >&3' ERR
client="$(echo ./tenure-client_*.deb)" server="$(echo ./tenure_*.deb)"
version="$(dpkg-deb --field "$server" Version)"
lib=/opt/tenure/lib

step() { echo "$*" >&3; }
not() { ! "$@"; }
apt() { DEBIAN_FRONTEND=noninteractive apt-get -q -y -o Dpkg::Use-Pty=0 --no-install-recommends "$@"; }
node_pid() { cat /run/systemd/system/tenure@0.pid; }
runs_java() { grep -qsx java /proc/[0-9]*/comm; }
maps_archive() { grep -Eq "$lib/node-[0-9]*.(jsa|aot)\$" "/proc/$(node_pid)/maps"; }
checksums() { find -L "$@" -type f -exec cksum {} + | sort; }
start_node() { systemctl start tenure@0 && kv --timeout 2m health; }

# Rebuilds both packages as a later version. Its jar lacks the Lua worker, so a node that used it could run no script.
upgrade() { # NUMBER
  local package
  for package in "$client" "$server"; do
    rm -rf next
    dpkg-deb --raw-extract "$package" next
    sed -i -E "/^(Version|Depends):/s/$version/&+$1/" next/DEBIAN/control
    if [ "$package" = "$server" ]; then
      zip -q -d "next$lib/packaged/node.jar" '*/LuaWorker.class'
      echo "$1" | zip -q -z "next$lib/packaged/node.jar"
    fi
    dpkg-deb -Znone --build next "next-${package#./}"
  done
  apt install ./next-*.deb
}

dpkg --purge tenure tenure-client
rm -rf /opt/tenure* /etc/tenure /var/lib/tenure /etc/systemd/system/tenure*
mv /bin/systemctl /bin/systemctl.real
cat > /bin/systemctl << 'END'
#!/bin/bash
echo "$*" >> /mnt/calls
case "$*" in
  'stop tenure-export@*') exit ;;
  'stop tenure-livez@* tenure-backup@* tenure@*') set -- stop tenure@0 ;;
esac
TENURE_PREFIX= exec /mnt/systemctl "$@"
END
chmod 755 /bin/systemctl

step "Both packages refuse an installation from the archive, whether it is linked or moved into place."
mkdir -p /opt/tenure-archive
tar -xzf "tenure-${version/\~/-}.tar.gz" -C /opt/tenure-archive --strip-components 1
for place in "ln -s" "cp -a"; do
  $place /opt/tenure-archive /opt/tenure
  before="$(checksums /opt/tenure)"
  not dpkg --install "$client" "$server" 2> refusal
  [ "$(grep -c 'belongs to an installation from the archive' refusal)" = 2 ]
  dpkg --purge tenure tenure-client
  [ "$(checksums /opt/tenure)" = "$before" ]
  rm -r /opt/tenure
done

step "The client works alone, for any user, and on a host without systemd."
apt install "$client"
setpriv --reuid=nobody --regid=nogroup --clear-groups kv --version
[[ ! -e /usr/bin/tenure && ! -e calls && -f /usr/share/bash-completion/completions/kv ]]
for unit in /opt/tenure-archive/systemd/*; do
  if [[ "$unit" = */tenure-export@* ]]; then cmp "$unit" "/usr/lib/systemd/system/${unit##*/}"; fi
done

step "The node's package has the archive's files, and starts and enables nothing."
mkdir -p /run/systemd/system
(umask 077 && apt install "$server")
diff -r -x sdk -x packaged -x 'node-*' /opt/tenure-archive /opt/tenure
for unit in /opt/tenure-archive/systemd/*; do cmp "$unit" "/usr/lib/systemd/system/${unit##*/}"; done
[ -z "$(dpkg --verify tenure tenure-client | sed '/usr.share/d')" ] # A small system may leave out documentation.
not runs_java
[[ "$(sort -u calls)" = daemon-reload && -z "$(find /etc/systemd -name 'tenure*')" ]]
[ "$(stat -c '%U %a' /var/lib/tenure)" = "tenure 750" ]
systemd-analyze verify --man=no tenure@0.service
perl -e 'do "/etc/needrestart/conf.d/tenure.conf"; exit !grep { q(tenure@0.service) =~ $_ } keys %{$nrconf{override_rc}}'

step "The unit runs a node as its user, with the class data archive."
cat > /etc/tenure/node0.yaml << 'END'
nodeId: 0
clusterId: packages
members: [{id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}]
dataDir: /var/lib/tenure
redis: {port: 7260, timeoutMillis: 30000}
etcd: {port: 2379}
END
touch /etc/tenure/node0.env
echo -Xmx512m >> /opt/tenure/conf/jvm.options
export TENURE_CLUSTER=127.0.0.1:7200
tenure --conf /etc/tenure/node0.yaml --check
systemctl.real --root=/ enable tenure@0 tenure-livez@0.timer
start_node
kv --timeout 1m set name Sam
[ "$(stat -c %U "/proc/$(node_pid)")" = tenure ]
maps_archive

step "Two upgrades restart nothing and keep the JVM options, and the node starts a Lua worker of its own version."
first_jar="$(readlink -f "$lib/node.jar")"
: > calls
upgrade 1
upgrade 2
[ "$(sort -u calls)" = daemon-reload ]
grep -qx -- -Xmx512m /opt/tenure/conf/jvm.options
not grep -qs 'Lua[W]orker' /proc/[0-9]*/cmdline
[ "$(redis-cli -p 7260 eval 'return redis.call("GET", KEYS[1]) .. 1' 1 name)" = Sam1 ]
[ "$(etcdctl --command-timeout 1m get name --print-value-only)" = Sam ]

step "An update of Java renews the class data archive, and a restart runs the new version."
touch /usr/bin/java
mkdir -p update/DEBIAN update/usr/lib/jvm/update
printf '%s\n' "Package: java-update" "Version: 1" "Architecture: all" "Maintainer: test" "Description: test" > update/DEBIAN/control
dpkg-deb --build update
dpkg --install update.deb
systemctl stop tenure@0
start_node
maps_archive
cmp "$(grep -z '[.]jar$' "/proc/$(node_pid)/cmdline" | tr -d '\0')" "next$lib/packaged/node.jar"

step "A rollback works, and deletes the jar that no node uses."
apt install --allow-downgrades "$client" "$server"
[[ "$(readlink -f "$lib/node.jar")" = "$first_jar" && "$(find "$lib" -name 'node-*.jar' | wc -l)" = 2 ]]

step "An upgrade of the client alone leaves the node running, and a node can restart after an interrupted upgrade."
not apt install ./next-tenure-client_*.deb
kv --timeout 1m health
dpkg --unpack ./next-*.deb
systemctl stop tenure@0
start_node
dpkg --configure tenure-client tenure

step "A removal needs a stopped node, and a purge leaves only the settings, the data and their user."
not apt remove tenure
systemctl stop tenure@0
apt remove tenure
not runs_java
before="$(checksums /etc/tenure /var/lib/tenure)"
apt purge tenure tenure-client
[[ "$(checksums /etc/tenure /var/lib/tenure)" = "$before" && "$(stat -c %U /var/lib/tenure)" = tenure ]]
[[ ! -e /opt/tenure && ! -L /usr/bin/kv && -z "$(find /etc/systemd /usr/lib/systemd -name 'tenure*')" ]]

step "A new installation serves the old data, even if it cannot create a class data archive."
mount --bind /bin/false /usr/bin/java
apt install "$client" "$server"
umount /usr/bin/java
start_node
not maps_archive
[ "$(kv --timeout 1m get name)" = Sam ]
step "The packages have passed all checks."
