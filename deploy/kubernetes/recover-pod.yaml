# Saves the data of a surviving volume as a backup, after all pods of the cluster have stopped. Helm does not install
# this pod; see docs/kubernetes.md. Set the image and the two claims, and run: kubectl create -f recover-pod.yaml
apiVersion: v1
kind: Pod
metadata:
  name: tenure-recover
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: recover
      image: tenure
      imagePullPolicy: IfNotPresent
      # The names of stopped pods do not resolve, so --cluster names none of them.
      # The pattern leaves out a directory that a rejoin has set aside, such as logs_node_0.old-1.
      command:
        - sh
        - -c
        - >-
          exec tenure recover --backup /backups/recovered.backup --cluster 127.0.0.1:7200
          --from "/data/$(ls /data | grep -x 'logs_node_[0-9]*')"
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      resources:
        limits: {memory: 2Gi} # It needs as much as a node.
      volumeMounts:
        - {name: data, mountPath: /data, readOnly: true}
        - {name: backups, mountPath: /backups}
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-tenure-0}}
    - {name: backups, persistentVolumeClaim: {claimName: backups}}
