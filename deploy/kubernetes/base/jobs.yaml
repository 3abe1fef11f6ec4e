# Runs long jobs, such as imports and backtests.
apiVersion: v1
kind: ServiceAccount
metadata: { name: jobs, labels: { app: jobs } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: jobs, labels: { app: jobs } }
spec:
  selector: { matchLabels: { app: jobs } }
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels: { app: jobs }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: jobs
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10007
        runAsGroup: 10007
        fsGroup: 10007
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: jobs
          image: telltale:0.8.0
          args: [node, dist/services/jobs/main.js]
          env:
            - { name: TELLTALE_JOBS_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_API_KEY_RING_FILE, value: '/secrets/key-ring' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
            - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
            - { name: XDG_CACHE_HOME, value: '/cache' }
          ports:
            - { name: http-admin, containerPort: 9107 }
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
            requests: { cpu: 20m, memory: 128Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: cache, mountPath: /cache }
      volumes:
        - { name: secrets, secret: { secretName: jobs, defaultMode: 288 } }
        - { name: cache, emptyDir: { sizeLimit: 512Mi } }
---
apiVersion: v1
kind: Service
metadata: { name: jobs, labels: { app: jobs } }
spec:
  selector: { app: jobs }
  ports:
    - { name: http-admin, port: 9107 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: jobs, labels: { app: jobs } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: jobs } }
