# Receives device telemetry. Stateless, so it scales to any number of replicas.
apiVersion: v1
kind: ServiceAccount
metadata: { name: ingest, labels: { app: ingest } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ingest, labels: { app: ingest } }
spec:
  selector: { matchLabels: { app: ingest } }
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels: { app: ingest }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: ingest
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: ingest
          image: telltale:0.8.0
          args: [node, dist/services/ingest/main.js]
          env:
            - { name: TELLTALE_INGEST_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_INGEST_ADMIN_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_INGEST_VERIFY_THREADS, value: '1' }
            - { name: TELLTALE_INGEST_MAX_BACKLOG, value: '32768' }
            - { name: TELLTALE_INGEST_TRUSTED_PROXIES, value: '127.0.0.6' }
            - { name: TELLTALE_INGEST_MQTT_GROUP_FILE, value: '/secrets/mqtt-group' }
            - { name: MQTT_URL_FILE, value: '/secrets/mqtt-url' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: http-admin, containerPort: 9101 }
          # The ingress controller keeps sending requests until it learns that the pod is going.
          lifecycle: { preStop: { sleep: { seconds: 10 } } }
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
      volumes:
        - { name: secrets, secret: { secretName: ingest, defaultMode: 288 } }
---
apiVersion: v1
kind: Service
metadata: { name: ingest, labels: { app: ingest } }
spec:
  selector: { app: ingest }
  ports:
    - { name: http, port: 8080 }
    - { name: http-admin, port: 9101 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ingest, labels: { app: ingest } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: ingest } }
