# shellcheck shell=bash disable=SC2154
# Provides etcd for the scripts that compare it with Tenure. The script that sources this file sets `me`
# and `root`. Runs on bash 3.2 and up.

# Puts etcd 3.5 or later on the PATH. If that fails, it falls back to the distribution's version, with a warning.
provide_etcd() {
  if is_recent_etcd etcd; then return; fi
  local directory="$root/bench/target/etcd"
  if is_recent_etcd "$directory/usr/bin/etcd" || unpack_debian_etcd "$directory" >&2; then
    PATH="$directory/usr/bin:$PATH"
    return
  fi
  provide etcd etcd-server etcd
  if command -v etcd > /dev/null && ! is_recent_etcd etcd; then
    echo "$me: this etcd is out of support; for a fair comparison, put 3.5 or later on the PATH" >&2
  fi
}

is_recent_etcd() { # PROGRAM
  "$1" --version 2> /dev/null | grep -E '^etcd Version: (3\.([5-9]|[1-9][0-9])|[4-9])\.' > /dev/null
}

# Debian 12 has etcd 3.4, but it can run Debian 13's binary. This fetches that package from the machine's own mirror.
# apt verifies its signature but uses private lists, so nothing is installed and no root permission is needed.
unpack_debian_etcd() { # DIRECTORY
  local keyring=/usr/share/keyrings/debian-archive-keyring.gpg state="$1/apt" release mirror
  grep -qsx ID=debian /etc/os-release || return 1
  release="$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)"
  # shellcheck disable=SC2016 # apt expands this variable.
  mirror="$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" 'Component: main' |
    sed -n 1p)"
  [ -n "$mirror" ] && rm -rf "$state" && mkdir -p "$state/lists/partial" || return 1
  echo "deb [signed-by=$keyring target=Packages] $mirror trixie main" > "$state/sources.list"
  local apt=(apt-get -q -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$state/lists" -o "Dir::Cache=$state")
  (cd "$state" && "${apt[@]}" update && "${apt[@]}" download etcd-server && dpkg-deb -x etcd-server_*.deb "$1") &&
    rm -rf "$state" && is_recent_etcd "$1/usr/bin/etcd"
}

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
