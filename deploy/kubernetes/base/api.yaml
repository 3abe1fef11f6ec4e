# The console and the REST API. Ingest and alerting do not depend on it.
apiVersion: v1
kind: ServiceAccount
metadata: { name: api, labels: { app: api } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: api, labels: { app: api } }
spec:
  selector: { matchLabels: { app: api } }
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels: { app: api }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: api
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10005
        runAsGroup: 10005
        fsGroup: 10005
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: api
          image: telltale:0.8.0
          args: [node, dist/services/api/main.js]
          env:
            - { name: TELLTALE_API_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_API_ADMIN_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_API_PUBLIC_URL, value: 'https://telltale.example.org' }
            - { name: TELLTALE_API_TRUSTED_PROXIES, value: '127.0.0.6' }
            - { name: TELLTALE_API_KEY_RING_FILE, value: '/secrets/key-ring' }
            - { name: TELLTALE_API_TOKENS_DIR, value: '/signing-keys' }
            - { name: TELLTALE_API_ALERTS_URL, value: 'http://broadcaster:8081' }
            - { name: TELLTALE_API_INGEST_URL, value: 'http://ingest:8080' }
            - { name: TELLTALE_API_SERVICE_KEYS_DIR, value: '/service-keys' }
            # For commands that run in this pod.
            - { name: TELLTALE_ALERTS_URL, value: 'ws://broadcaster:8081/ws/alerts' }
            - { name: TELLTALE_INGEST_URL, value: 'http://ingest:8080' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
            - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
          ports:
            - { name: http, containerPort: 8082 }
            - { name: http-admin, containerPort: 9105 }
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
            requests: { cpu: 50m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: service-keys, mountPath: /service-keys, readOnly: true }
            - { name: signing-keys, mountPath: /signing-keys, readOnly: true }
      volumes:
        - { name: secrets, secret: { secretName: api, defaultMode: 288 } }
        - { name: service-keys, secret: { secretName: service-keys, defaultMode: 288 } }
        - { name: signing-keys, secret: { secretName: signing-keys, defaultMode: 288 } }
---
apiVersion: v1
kind: Service
metadata: { name: api, labels: { app: api } }
spec:
  selector: { app: api }
  ports:
    - { name: http, port: 8082 }
    - { name: http-admin, port: 9105 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: api, labels: { app: api } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: api } }
