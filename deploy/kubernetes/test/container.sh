# shellcheck shell=bash disable=SC2154
# Stands in for the container runtime. scenarios.sh sources this file. A pod's command runs unchanged under bubblewrap,
# which gives it its own paths and a read-only root. The programs are those of this machine, and so is the network.

dockerfile="$repository/deploy/docker/Dockerfile"

# Performs the COPY and ENV instructions of the Dockerfile for existing jars, and sets $image to the options of
# bubblewrap that all containers share.
build_image() {
  local words path java_home
  while read -r -a words; do
    mkdir -p "$work/image${words[-1]}"
    for path in "${words[@]:1:${#words[@]}-2}"; do
      cp -R "$repository/${path/%\//\/.}" "$work/image${words[-1]}"
    done
  done < <(grep '^COPY [^-].* /opt/tenure/' "$dockerfile" | tr -d '*')
  # No name is looked up beyond the hosts file.
  echo 'hosts: files' > "$work/dns/nsswitch.conf"
  echo 'multi on' > "$work/dns/host.conf"
  java_home="${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}"
  image=(--unshare-user --unshare-pid --as-pid-1 --die-with-parent --proc /proc --dev /dev --chdir /
    --ro-bind "$work/image/opt/tenure" /opt/tenure --ro-bind "$work/dns" /etc/dns
    --clearenv --setenv PATH /opt/tenure/bin:/usr/bin:/bin --setenv JAVA_HOME "$java_home"
    --setenv KUBERNETES_SERVICE_HOST 127.0.0.1 --setenv KUBERNETES_SERVICE_PORT "$api_port")
  for path in hosts host.conf nsswitch.conf; do image+=(--symlink "dns/$path" "/etc/$path"); done
  for path in /usr /bin /lib /lib64 /etc/alternatives /etc/ld.so.cache /etc/java* "$java_home"; do
    image+=(--ro-bind-try "$path" "$path")
  done
  while IFS=' =' read -r -a words; do image+=(--setenv "${words[@]:1}"); done < <(grep '^ENV ' "$dockerfile")
}

# Fills the volumes, and writes the container's options and command to DIR/container. It fails while a volume is
# missing.
prepare_container() { # DIR ADDRESS
  local dir="$1" address="$2" kind options command
  for kind in configmaps secrets persistentvolumeclaims; do api GET "$kind"; done > "$dir/objects.json"
  jq -r --arg dir "$dir" --argjson entrypoint "$(sed -n 's/^ENTRYPOINT //p' "$dockerfile")" \
    --slurpfile objects "$dir/objects.json" -f "$here/container.jq" "$dir/pod.json" > "$dir/prepare" || return
  mkdir "$dir/volumes"
  # shellcheck source=/dev/null
  . "$dir/prepare"
  declare -p options command > "$dir/container"
}

add_directory() { mkdir "$dir/volumes/$1"; }

# The pods share one network, so each listens only on its own address. The etcd port must still announce the pod's
# name, as it does when it listens on all addresses. A restore runs under the name of the first pod.
add_file() { # VOLUME FILE TEXT
  local text="$3" etcd=$'\netcd:\n' pod
  if [[ $text = *"$etcd  bindAddress"* ]]; then
    pod="$(jq -r '.spec.hostname // "tenure-0"' "$dir/pod.json")"
    text="${text/"$etcd"/$etcd  advertiseAddress: $pod.tenure-pods.$namespace.svc:$etcd_port$'\n'}"
  fi
  printf '%s' "${text//bindAddress: 0.0.0.0/bindAddress: $address}" > "$dir/volumes/$1/$2"
}

add_claim() { # VOLUME CLAIM_UID
  mkdir -p "$work/claims/$2/lost+found"
  ln -s "$work/claims/$2" "$dir/volumes/$1"
}

add_service_account() { # VOLUME ACCOUNT
  add_directory "$1"
  add_file "$1" token "$(api POST "serviceaccounts/$2/token" '{"spec": {}}' | jq -r .status.token)"
  add_file "$1" namespace "$namespace"
  cp "$work/api.crt" "$dir/volumes/$1/ca.crt"
}

run_container() { # DIR
  # shellcheck source=/dev/null
  . "$1/container"
  exec bwrap --info-fd 3 "${image[@]}" "${options[@]}" "${command[@]}" 3> "$1/process.json"
}

signal_container() { # DIR SIGNAL
  kill "-$2" "$(jq '."child-pid"' "$1/process.json")"
}

# Stands in for kubectl exec.
in_pod() { # POD COMMAND...
  # shellcheck source=/dev/null
  . "$work/pods/$1/container"
  bwrap "${image[@]}" "${options[@]}" "${@:2}"
}
