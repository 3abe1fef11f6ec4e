apiVersion: apps/v1
kind: Deployment
metadata: { name: ingest }
spec:
  template:
    spec:
      containers:
        - name: ingest
          env: [{ name: TELLTALE_INGEST_WAIT_REPLICAS, value: '1' }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker }
spec:
  template:
    spec:
      containers:
        - name: worker
          env:
            - { name: TELLTALE_WORKER_WAIT_REPLICAS, value: '1' }
            - { name: TELLTALE_WORKER_WAIT_BEFORE_ALERTS, value: 'true' }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  replicas: 3
  # Otherwise a pod on a lost node would hold back the others.
  podManagementPolicy: Parallel
  template:
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: redis } } }
      containers:
        - name: redis
          command: [sh, /etc/failover/run-redis.sh]
          # A rolling update waits until a replica has caught up.
          readinessProbe:
            exec: { command: [sh, /etc/failover/run-redis.sh, ready] }
          volumeMounts:
            - { name: failover, mountPath: /etc/failover, readOnly: true }
        - name: sentinel
          image: redis:7.4
          command: [sh, /etc/failover/run-redis.sh, sentinel]
          ports:
            - { name: tcp-sentinel, containerPort: 26379 }
          readinessProbe:
            tcpSocket: { port: tcp-sentinel }
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 64Mi }
            limits: { memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: failover, mountPath: /etc/failover, readOnly: true }
            - { name: secrets, mountPath: /secrets/redis, readOnly: true }
      volumes:
        - { name: failover, configMap: { name: redis-failover } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: postgres }
spec:
  replicas: 3
  podManagementPolicy: Parallel
  template:
    metadata:
      labels: { cluster-name: telltale }
    spec:
      # Patroni elects the primary through the API server.
      automountServiceAccountToken: true
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: postgres } } }
      containers:
        - name: postgres
          command: [sh, /etc/failover/run-patroni.sh]
          env:
            - { name: PATRONI_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
          ports:
            - { name: tcp-patroni, containerPort: 8008 }
          # A new standby can copy the primary for hours.
          startupProbe: null
          volumeMounts:
            - { name: failover, mountPath: /etc/failover, readOnly: true }
      volumes:
        - { name: failover, configMap: { name: postgres-failover } }
---
apiVersion: v1
kind: Service
metadata: { name: postgres }
spec:
  ports:
    - { name: tcp-postgres, port: 5432 }
    - { name: tcp-patroni, port: 8008 }
