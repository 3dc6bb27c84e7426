# shellcheck shell=bash disable=SC2154
# Installs etcd or Redis, for the scripts that measure them beside Tenure. Sourced; the caller sets `me`. Runs on bash
# 3.2 and up.

provide_etcd() { provide etcd etcd-server etcd; }

provide_redis() { provide redis-server redis-server; }

# Installs the first available package unless the program exists. A failure is only reported.
provide() { # PROGRAM PACKAGE...
  local program="$1"
  shift
  if command -v "$program" > /dev/null; then return; fi
  if ! command -v apt-get > /dev/null; then
    echo "$me: there is no $program, and no apt-get to install it; it is left out" >&2
    return
  fi
  local sudo=""
  if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo > /dev/null || ! sudo -n true 2> /dev/null; then
      echo "$me: there is no $program, and no permission to install it; it is left out" >&2
      return
    fi
    sudo="sudo -n"
  fi
  echo "installing $program" >&2
  # The package would start a server of its own, which would compete with the benchmark.
  local policy=/usr/sbin/policy-rc.d
  local own_policy=""
  if [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' | $sudo tee "$policy" > /dev/null && $sudo chmod +x "$policy" && own_policy=1
  fi
  local package installed=""
  if $sudo apt-get update -q >&2; then
    for package in "$@"; do
      if $sudo apt-get install -q -y --no-install-recommends "$package" >&2; then
        installed=1
        break
      fi
    done
  fi
  if [ -z "$installed" ]; then echo "$me: $program could not be installed; it is left out" >&2; fi
  if [ -n "$own_policy" ]; then $sudo rm -f "$policy"; fi
}
