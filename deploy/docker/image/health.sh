#!/usr/bin/env bash
# The image's health check. A member of a cluster needs no leader to pass, but the standalone node must serve requests.
path=livez
# Subcommands such as join ignore the variable. The brackets keep grep from finding itself.
if [ "${TENURE_STANDALONE:-}" = true ] && grep -qs -e 'docker/standalone[.]yaml' -e '/dev/std[i]n' /proc/[0-9]*/cmdline; then
  path=readyz
  # The etcd port opens last.
  [ "${TENURE_ETCD:-}" = false ] || exec 4<> /dev/tcp/127.0.0.1/2379 || exit 1
fi

if exec 3<> /dev/tcp/127.0.0.1/7280; then
  printf 'GET /%s HTTP/1.0\r\n\r\n' "$path" >&3 && read -r _ code _ <&3 && [ "$code" = 200 ]
else
  # The settings may have no HTTP port.
  [ "$path" = livez ] && exec 3<> /dev/tcp/127.0.0.1/7200
fi
