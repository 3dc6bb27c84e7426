# Prints a bash script that fills the volumes of a pod, and sets the arrays `options` for bubblewrap and `command`.
# $objects has the lists of ConfigMaps, Secrets and claims. It fails if the pod needs one that does not exist.
def find($kind; $name): first($objects[] | select(.kind == $kind + "List").items[] | select(.metadata.name == $name)) // null;

def data($kind; $name; $isOptional):
  find($kind; $name).data // if $isOptional then {} else error("the \($kind) \($name) does not exist") end
  | if $kind == "Secret" then map_values(@base64d) else . end;

def files($kind; $name):
  data($kind; $name; .optional) as $data
  | (.items // ($data | keys | map({key: ., path: .})))[]
  | select($data[.key]) | [.path, $data[.key]];

def expand($env): gsub("\\$(?<dollar>\\$)|\\$\\((?<name>[^)$]+)\\)"; .dollar // $env[.name] // "$(\(.name))");

def value($pod; $env):
  if .valueFrom.fieldRef then .valueFrom.fieldRef.fieldPath as $path | $pod | getpath($path | split("."))
  elif .valueFrom then .valueFrom.configMapKeyRef | data("ConfigMap"; .name; .optional)[.key]
  else .value // "" | expand($env) end;

def volume($pod):
  .name as $volume
  | if .persistentVolumeClaim then
      .persistentVolumeClaim.claimName as $claim
      | @sh "add_claim \($volume) \(find("PersistentVolumeClaim"; $claim).metadata.uid // error("the claim \($claim) does not exist"))"
    elif .projected then @sh "add_service_account \($volume) \($pod.spec.serviceAccountName)"
    else
      @sh "add_directory \($volume)",
      ((.secret // empty | files("Secret"; .secretName)), (.configMap // empty | files("ConfigMap"; .name)) | @sh "add_file \($volume) \(.)")
    end;

. as $pod
| .spec.containers[0] as $container
| (reduce $container.env[] as $each ({}; . as $env | .[$each.name] = ($each | value($pod; $env)))) as $env
| (.spec.volumes[] | volume($pod)),
  @sh "options=(\([
    "--uid", .spec.securityContext.runAsUser, "--gid", .spec.securityContext.runAsGroup,
    ($env | to_entries[] | select(.value) | "--setenv", .key, .value),
    ($container.volumeMounts[] | if .readOnly then "--ro-bind" else "--bind" end, "\($dir)/volumes/\(.name)", .mountPath),
    (select($container.securityContext.readOnlyRootFilesystem) | "--remount-ro", "/")
  ]))",
  @sh "command=(\(($container.command // $entrypoint) + ($container.args // []) | map(expand($env))))"
