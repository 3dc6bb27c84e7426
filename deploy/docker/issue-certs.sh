#!/bin/sh
# Runs in the service `certs` of compose.yaml, where each directory below the current one is a volume. It creates the
# certificates that are missing, and gives each container only its own key. The arguments go to `tenure certs`.
set -eu

# The realm does not follow the cluster ID, so that a restored cluster keeps its certificates.
tenure certs --out ca --realm docker --nodes node0,node1,node2 --extra-names localhost,127.0.0.1 "$@"

for name in node0 node1 node2 root monitor; do
  for file in ca.pem "$name.pem" "$name.key"; do
    case "$file" in *.key) mode=600 ;; *) mode=644 ;; esac
    # A node that reloads its files must never see a part of one.
    install -m "$mode" "ca/$file" "$name/$file.new"
    chown 10001:10001 "$name/$file.new" # the user of the image
    mv -f "$name/$file.new" "$name/$file"
  done
done
