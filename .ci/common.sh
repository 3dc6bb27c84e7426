# What the checks in this directory share. It sets $root to the checkout, and $work to a temporary directory that the
# caller removes.
# shellcheck shell=bash disable=SC2034
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
work="$(mktemp -d)"

fail() {
  echo "${0##*/}: $1" >&2
  exit 1
}

# Gives Maven a local repository with everything that it has downloaded, but without Tenure's own artifacts. Those could
# hide a broken build, and a check must not install any.
hide_installed_tenure() {
  local real="$HOME/.m2/repository" entry
  # Downloads are kept only below directories that exist already.
  mkdir -p "$work/repository/io" "$real"/{com,net,org,io/github,io/netty}
  for entry in "$real"/* "$real"/io/*; do
    case "${entry#"$real"/}" in
      io | io/tenure) ;;
      *) [ ! -d "$entry" ] || ln -s "$entry" "$work/repository/${entry#"$real"/}" ;;
    esac
  done
  export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-} -Dmaven.repo.local=$work/repository"
}

first_sh_block() { # PAGE
  awk '/^```sh$/ { inside = 1; next } inside && /^```$/ { exit } inside' "$root/$1"
}

# Makes a fresh clone that also has the uncommitted changes of the files that Git tracks.
copy_sources() { # DIRECTORY
  git -c advice.detachedHead=false clone -q "$root" "$1"
  if ! git -C "$root" diff --quiet HEAD; then
    git -C "$root" diff --binary HEAD | git -C "$1" apply --index
    git -C "$1" -c user.name=check -c user.email=check@example.com commit -q -m "Uncommitted changes"
  fi
}
