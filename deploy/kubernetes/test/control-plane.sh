# shellcheck shell=bash disable=SC2154
# A real Kubernetes API server with its etcd and controllers, on loopback. scenarios.sh sources this file, and sets
# $work, $base_port and $namespace.

api_port=$((base_port + 2))

# Sends a request about the namespace as the administrator. It starts much faster than kubectl.
api() { # METHOD PATH [JSON]
  local type=application/json
  if [ "$1" = PATCH ]; then type=application/merge-patch+json; fi
  curl --silent --show-error --fail --noproxy '*' --cacert "$work/api.crt" --header "@$work/authorization" --request "$1" \
    --header "Content-Type: $type" ${3:+--data "$3"} "https://127.0.0.1:$api_port/api/v1/namespaces/$namespace/$2"
}

# Keeps kubectl and helm away from the user's own clusters and files.
create_credentials() {
  local token
  token="$(openssl rand -hex 24)"
  echo "$token,admin,admin,system:masters" > "$work/tokens.csv"
  echo "Authorization: Bearer $token" > "$work/authorization"
  openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=api -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/api.key" -out "$work/api.crt" 2> "$work/logs/openssl"
  unset "${!HELM_@}" "${!KUBERNETES_@}" "${!ETCD_@}"
  export KUBECONFIG="$work/kubeconfig" KUBECACHEDIR="$work/cache"
  export HELM_CACHE_HOME="$work/helm" HELM_CONFIG_HOME="$work/helm" HELM_DATA_HOME="$work/helm"
  cat > "$KUBECONFIG" << YAML
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://127.0.0.1:$api_port", certificate-authority: "$work/api.crt"}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin, namespace: $namespace}}]
current-context: test
YAML
}

start_control_plane() {
  local store="http://127.0.0.1:$base_port" peer="http://127.0.0.1:$((base_port + 1))"
  create_credentials
  spawn etcd etcd --data-dir "$work/etcd" --listen-client-urls "$store" --advertise-client-urls "$store" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer"
  spawn api-server kube-apiserver --etcd-servers "$store" --bind-address 127.0.0.1 --secure-port "$api_port" \
    --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 \
    --tls-cert-file "$work/api.crt" --tls-private-key-file "$work/api.key" --cert-dir "$work" \
    --token-auth-file "$work/tokens.csv" --authorization-mode RBAC --service-account-issuer "https://127.0.0.1:$api_port" \
    --service-account-key-file "$work/api.key" --service-account-signing-key-file "$work/api.key"
  await "the API server" kubectl get --raw /readyz
  spawn controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
    --controllers statefulset,job,disruption,garbagecollector,serviceaccount,pvc-protection
  kubectl create namespace "$namespace"
  # The API server now refuses each pod that could run as root or gain privileges.
  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
  await "the controllers" api GET serviceaccounts/default
}
