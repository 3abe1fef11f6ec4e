# Stores readings, evaluates rules and trims the streams.
apiVersion: v1
kind: ServiceAccount
metadata: { name: worker, labels: { app: worker } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker, labels: { app: worker } }
spec:
  selector: { matchLabels: { app: worker } }
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels: { app: worker }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: worker
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10002
        runAsGroup: 10002
        fsGroup: 10002
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: worker
          image: telltale:0.8.0
          args: [node, dist/services/worker/main.js]
          env:
            - { name: TELLTALE_WORKER_HOST, value: '0.0.0.0' }
            - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
          ports:
            - { name: http-admin, containerPort: 9102 }
          startupProbe:
            httpGet: { path: /healthz, port: http-admin }
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: { path: /readyz, port: http-admin }
            timeoutSeconds: 5
            periodSeconds: 5
          livenessProbe:
            httpGet: { path: /healthz, port: http-admin }
            timeoutSeconds: 5
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: { cpu: 150m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
        # Runs as a sidecar, because the worker must raise alerts even if the database is down. The pod is not ready until the
        # migrations have succeeded, so a failure stops the rollout. An advisory lock serialises the pods.
        - name: migrate
          image: telltale:0.8.0
          args:
            - sh
            - -c
            - |
              trap 'exit 0' TERM
              { until node dist/scripts/migrate.js; do sleep 5; done; touch /state/migrated; sleep infinity; } &
              wait
          env:
            - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
          readinessProbe:
            exec: { command: [test, -e, /state/migrated] }
            timeoutSeconds: 5
            periodSeconds: 5
          resources:
            requests: { cpu: 10m, memory: 16Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: state, mountPath: /state }
      volumes:
        - { name: state, emptyDir: { medium: Memory, sizeLimit: 1Mi } }
        - { name: secrets, secret: { secretName: worker, defaultMode: 288 } }
---
apiVersion: v1
kind: Service
metadata: { name: worker, labels: { app: worker } }
spec:
  selector: { app: worker }
  ports:
    - { name: http-admin, port: 9102 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: worker, labels: { app: worker } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: worker } }
