#!/usr/bin/env bash
# Times each feature through each interface, and prints the servers' CPU time beside etcd's, worst ratio first.
# --help lists the options.
exec "$(dirname "${BASH_SOURCE[0]}")/compare.sh" --wide "$@"
