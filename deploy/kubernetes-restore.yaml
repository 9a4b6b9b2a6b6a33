# Mounts a stopped server's volume, so that you can run restore on it: see README.md.
apiVersion: v1
kind: Pod
metadata:
  name: raft-restore
  # Otherwise the NetworkPolicy would make a running server look stopped from here.
  labels: { raft-client: "true" }
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 0
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: shell
      image: raft-tutorial
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /data }
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-raft-0 }
