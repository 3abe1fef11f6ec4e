# Sends notifications. Only this service and the API make outbound connections.
apiVersion: v1
kind: ServiceAccount
metadata: { name: notifier, labels: { app: notifier } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: notifier, labels: { app: notifier } }
spec:
  selector: { matchLabels: { app: notifier } }
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels: { app: notifier }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: notifier
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10006
        runAsGroup: 10006
        fsGroup: 10006
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: notifier
          image: telltale:0.8.0
          args: [node, dist/services/notifier/main.js]
          env:
            - { name: TELLTALE_NOTIFIER_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_NOTIFIER_INGEST_URL, value: 'http://ingest:8080' }
            - { name: TELLTALE_NOTIFIER_BROADCASTER_URL, value: 'http://broadcaster:8081' }
            - { name: TELLTALE_API_PUBLIC_URL, value: 'https://telltale.example.org' }
            - { name: TELLTALE_API_KEY_RING_FILE, value: '/secrets/key-ring' }
            - { name: TELLTALE_API_SERVICE_KEYS_DIR, value: '/service-keys' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
            - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
          ports:
            - { name: http-admin, containerPort: 9106 }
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
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: service-keys, mountPath: /service-keys, readOnly: true }
      volumes:
        - { name: secrets, secret: { secretName: notifier, defaultMode: 288 } }
        - { name: service-keys, secret: { secretName: service-keys, defaultMode: 288 } }
---
apiVersion: v1
kind: Service
metadata: { name: notifier, labels: { app: notifier } }
spec:
  selector: { app: notifier }
  ports:
    - { name: http-admin, port: 9106 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: notifier, labels: { app: notifier } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: notifier } }
