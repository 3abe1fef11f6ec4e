# Streams alerts to subscribers.
apiVersion: v1
kind: ServiceAccount
metadata: { name: broadcaster, labels: { app: broadcaster } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: broadcaster, labels: { app: broadcaster } }
spec:
  selector: { matchLabels: { app: broadcaster } }
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  template:
    metadata:
      labels: { app: broadcaster }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: broadcaster
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10003
        runAsGroup: 10003
        fsGroup: 10003
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: broadcaster
          image: telltale:0.8.0
          args: [node, dist/services/broadcaster/main.js]
          env:
            - { name: TELLTALE_BROADCASTER_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_BROADCASTER_ADMIN_HOST, value: '0.0.0.0' }
            - { name: TELLTALE_BROADCASTER_TRUSTED_PROXIES, value: '127.0.0.6' }
            - { name: TELLTALE_BROADCASTER_JWKS_PATH, value: '/token-keys/jwks.json' }
            - { name: TELLTALE_API_SERVICE_KEYS_DIR, value: '/service-keys' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
          ports:
            - { name: http, containerPort: 8081 }
            - { name: http-admin, containerPort: 9103 }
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
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: service-keys, mountPath: /service-keys, readOnly: true }
            - { name: token-keys, mountPath: /token-keys, readOnly: true }
      volumes:
        - { name: secrets, secret: { secretName: broadcaster, defaultMode: 288 } }
        - { name: service-keys, secret: { secretName: service-keys, defaultMode: 288 } }
        - { name: token-keys, secret: { secretName: token-keys, defaultMode: 288 } }
---
apiVersion: v1
kind: Service
metadata: { name: broadcaster, labels: { app: broadcaster } }
spec:
  selector: { app: broadcaster }
  ports:
    - { name: http, port: 8081 }
    - { name: http-admin, port: 9103 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: broadcaster, labels: { app: broadcaster } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: broadcaster } }
