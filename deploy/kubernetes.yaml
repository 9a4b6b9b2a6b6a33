# Three servers in a StatefulSet. Make the raft-tutorial image available to the cluster,
# then run kubectl apply -f deploy/kubernetes.yaml.
apiVersion: v1
kind: Service
metadata:
  name: raft
  labels: { app: raft }
spec:
  # One DNS name per server (raft-0.raft, …). Peers must resolve before they're ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: raft }
  ports:
    - { name: raft, port: 7000, targetPort: raft }
    - { name: http, port: 8000, targetPort: http }
---
apiVersion: v1
kind: Service
metadata:
  name: raft-clients
  labels: { app: raft }
spec:
  # Routes to any ready server, which redirects to the leader's DNS name above.
  # To resolve that name, a client in another namespace needs this namespace's domain
  # (NAMESPACE.svc.cluster.local) in its dnsConfig.searches.
  selector: { app: raft }
  ports:
    - { name: http, port: 8000, targetPort: http }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raft
spec:
  # The servers have no TLS or tokens, so whoever reaches them can read and write.
  podSelector:
    matchLabels: { app: raft }
  policyTypes: [Ingress]
  ingress:
    # Peers use HTTP too, to join and to check each other's status.
    - from:
        - podSelector:
            matchLabels: { app: raft }
      ports: [{ port: 7000 }, { port: 8000 }]
    # Clients. Another namespace needs the label too, or any pod could let itself in.
    - from:
        - podSelector:
            matchLabels: { raft-client: "true" }
        - namespaceSelector:
            matchLabels: { raft-client: "true" }
          podSelector:
            matchLabels: { raft-client: "true" }
      ports: [{ port: 8000 }]
    # Prometheus, in this namespace or in monitoring.
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: prometheus }
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
          podSelector:
            matchLabels: { app.kubernetes.io/name: prometheus }
      ports: [{ port: 8000 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  # Only one of the three servers may be down, or the cluster loses its quorum.
  maxUnavailable: 1
  selector:
    matchLabels: { app: raft }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
  labels: { app: raft }
spec:
  serviceName: raft
  replicas: 3
  # No pod becomes ready until a quorum is running.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  # A server that is ready for only a moment must not let the next one stop.
  minReadySeconds: 5
  selector:
    matchLabels: { app: raft }
  template:
    metadata:
      labels: { app: raft }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8000"
    spec:
      terminationGracePeriodSeconds: 10
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: raft }
      containers:
        - name: server
          image: raft-tutorial
          imagePullPolicy: IfNotPresent
          command: [sh, -c]
          # The pod's ordinal is the server ID, until it loses its volume. Then ID_ORDINAL
          # in the ConfigMap raft-ids gives it a new one, with which it joins.
          args:
            - >-
              new_id=$(printenv "ID_${HOSTNAME##*-}");
              exec node dist/main.js serve --id "${new_id:-${HOSTNAME##*-}}"
              ${new_id:+--address $HOSTNAME.raft:7000/8000 --join raft-clients:8000}
              --data /data --insecure --listen 0.0.0.0
              --cluster ${ID_0:-0}=raft-0.raft:7000/8000,${ID_1:-1}=raft-1.raft:7000/8000,${ID_2:-2}=raft-2.raft:7000/8000
              --allow-host raft-clients --allow-host "$POD_IP"
              --allow-host "raft-clients.$NAMESPACE"
              --allow-host "raft-clients.$NAMESPACE.svc"
              --allow-host "raft-clients.$NAMESPACE.svc.$CLUSTER_DOMAIN"
              --allow-host "raft.$NAMESPACE.svc.$CLUSTER_DOMAIN"
              --allow-host "$HOSTNAME.raft.$NAMESPACE.svc.$CLUSTER_DOMAIN"
          envFrom:
            - configMapRef: { name: raft-ids, optional: true }
          env:
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: CLUSTER_DOMAIN
              value: cluster.local
            # Prometheus uses the pod's address.
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          ports:
            - { name: raft, containerPort: 7000 }
            - { name: http, containerPort: 8000 }
          # The kubelet connects by IP address, so send a Host that's always allowed.
          readinessProbe:
            httpGet:
              path: /ready
              port: http
              httpHeaders: [{ name: Host, value: localhost }]
            periodSeconds: 2
            timeoutSeconds: 1
            failureThreshold: 2
          # A server doesn't respond while it loads a large snapshot.
          startupProbe:
            httpGet:
              path: /status
              port: http
              httpHeaders: [{ name: Host, value: localhost }]
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /status
              port: http
              httpHeaders: [{ name: Host, value: localhost }]
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests: { cpu: 500m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 8Gi }
