#!/bin/sh
# The image's entry point. It chooses between a mounted settings file and the standalone node, and runs bin/tenure.
set -eu
tenure=/opt/tenure/bin/tenure settings=/etc/tenure/node.yaml data=/var/lib/tenure

fail() {
  printf 'tenure: %s\n' "$*" >&2
  exit 1
}

# Prints the files that show a member of a cluster. The node itself would only look into logs_node_0, and would serve an
# empty store next to any other data directory.
files_of_members() {
  for file in "$data"/metadata.txt "$data"/joining*.txt "$data"/logs_node_[1-9]* "$data"/*/logs_node_*; do
    [ ! -e "$file" ] || echo "$file"
  done
  own="$data/logs_node_0"
  if grep -s '^cluster ' "$own/metadata.txt" | grep -Eqv '^cluster standalone($|\\)' \
    || grep -qs ' id=[1-9]' "$own/configuration.txt"; then
    echo "$own"
  fi
}

etcd_line='etcd: {port: 2379, bindAddress: 0.0.0.0}'
refuse_etcd_variables() {
  [ "${TENURE_ETCD:-false}${TENURE_ETCD_ADDRESS:-}" = false ] \
    || fail "TENURE_ETCD and TENURE_ETCD_ADDRESS are only for the standalone node. Add this line to your settings instead: $etcd_line"
}

# The settings come from a pipe, because the container's file system may be read-only.
run_with_etcd_line() { # LINE
  exec "$tenure" --conf /dev/stdin ${check:+"$check"} << END
$(sed '/^etcd:/d' "$settings")
$1
END
}

# A port that was asked for is not optional.
run_with_etcd_port() {
  address="${TENURE_ETCD_ADDRESS:-127.0.0.1:2379}"
  case "$address" in
    *[!]A-Za-z0-9._:[-]* | *: | :*) false ;;
    *:*) ;;
    *) false ;;
  esac || fail "TENURE_ETCD_ADDRESS must be HOST:PORT, such as tenure:2379, not '$address'"
  run_with_etcd_line "${etcd_line%?}, advertiseAddress: \"$address\"}"
}

case "$*" in
  '' | "--conf $settings") check="" ;;
  --check | "--conf $settings --check") check=--check ;;
  --conf* | '--check --conf'*)
    [ "${TENURE_STANDALONE:-}" != true ] || fail "TENURE_STANDALONE=true cannot be combined with --conf. Remove one of them."
    refuse_etcd_variables
    exec "$tenure" "$@"
    ;;
  *) exec "$tenure" "$@" ;;
esac

case "${TENURE_STANDALONE:-false}" in
  true)
    [ ! -e "${settings%/*}" ] \
      || fail "TENURE_STANDALONE=true would ignore the settings that are mounted in ${settings%/*}. Remove the variable or the mount."
    found="$(files_of_members | head -n 1)"
    [ -z "$found" ] \
      || fail "$found belongs to a member of a cluster. Use another volume, or mount that member's settings at $settings and remove TENURE_STANDALONE."
    echo "tenure: this standalone node has no authentication and no TLS. Anyone who can reach its ports can read and write all keys." >&2
    settings=/opt/tenure/docker/standalone.yaml
    case "${TENURE_ETCD:-}" in
      '') [ -z "${TENURE_ETCD_ADDRESS:-}" ] || run_with_etcd_port ;;
      true) run_with_etcd_port ;;
      false)
        [ -z "${TENURE_ETCD_ADDRESS:-}" ] || fail "TENURE_ETCD_ADDRESS cannot be combined with TENURE_ETCD=false"
        run_with_etcd_line ""
        ;;
      *) fail "TENURE_ETCD must be true or false, not '$TENURE_ETCD'" ;;
    esac
    ;;
  false)
    # If the directory cannot be searched, the node reports the missing permission.
    [ -e "$settings" ] || { [ -e "${settings%/*}" ] && [ ! -x "${settings%/*}" ]; } \
      || fail "this container has no settings. Add one of these options to docker run (docs/deployment.md#docker):
  -e TENURE_STANDALONE=true                        runs a single node without authentication
  -v \"\$PWD/node.yaml:$settings:ro\"     runs a node with your settings"
    refuse_etcd_variables
    ;;
  *) fail "TENURE_STANDALONE must be true or false, not '$TENURE_STANDALONE'" ;;
esac
exec "$tenure" --conf "$settings" ${check:+"$check"}
