# Holds the readings streams and the registry projection, and carries Pub/Sub. Acknowledged data is on its disk.
apiVersion: v1
kind: ServiceAccount
metadata: { name: redis, labels: { app: redis } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis, labels: { app: redis } }
spec:
  serviceName: redis
  replicas: 1
  selector: { matchLabels: { app: redis } }
  template:
    metadata:
      labels: { app: redis }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: redis
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10004
        runAsGroup: 10004
        fsGroup: 10004
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: redis
          image: redis:7.4
          args: [redis-server, /etc/redis/redis.conf, --dir, /data]
          ports:
            - { name: tcp-redis, containerPort: 6379 }
          startupProbe:
            exec: { command: [sh, /etc/redis/redis-health.sh] }
            timeoutSeconds: 5
            periodSeconds: 5
            # A large append-only file takes minutes to load.
            failureThreshold: 360
          readinessProbe:
            exec: { command: [sh, /etc/redis/redis-health.sh] }
            timeoutSeconds: 5
            periodSeconds: 5
          resources:
            requests: { cpu: 150m, memory: 1500Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /etc/redis, readOnly: true }
            - { name: secrets, mountPath: /secrets/redis, readOnly: true }
      volumes:
        - { name: config, configMap: { name: redis } }
        - { name: secrets, secret: { secretName: redis, defaultMode: 288 } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
---
apiVersion: v1
kind: Service
metadata: { name: redis, labels: { app: redis } }
spec:
  clusterIP: None
  # A slow probe must not remove the only server's name from DNS.
  publishNotReadyAddresses: true
  selector: { app: redis }
  ports:
    - { name: tcp-redis, port: 6379 }
