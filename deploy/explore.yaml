# Runs a million seeds of part 7, sharded across 20 pods. Make the raft-laboratory image
# (deploy/explore.Dockerfile) available, then run kubectl apply -f deploy/explore.yaml.
#
# The last line that a pod prints is its result. When all are done, merge the results with
#   kubectl logs -l job-name=explore --tail 1 --max-log-requests 20 | split -l 1 - shard-
#   npm run explore -- --merge shard-*
apiVersion: batch/v1
kind: Job
metadata:
  name: explore
  labels: { app: explore }
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 20
  # A failed pod has found a bug. Don't retry it, and let the others continue.
  backoffLimitPerIndex: 0
  maxFailedIndexes: 20
  template:
    metadata:
      labels: { app: explore }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: explore
          image: raft-laboratory
          imagePullPolicy: IfNotPresent
          command: [sh, -c]
          # Indexes count from 0, and shards from 1.
          args:
            - |
              npm run -s explore -- part7 --seeds 1000000 --jobs 1 --out-dir /tmp \
                --shard $((JOB_COMPLETION_INDEX + 1))/20 --out /tmp/shard.json
              code=$?
              cat /tmp/shard.json
              exit $code
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { cpu: "1", memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
