# MQTT broker for devices.
apiVersion: v1
kind: ServiceAccount
metadata: { name: mosquitto, labels: { app: mosquitto } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mosquitto, labels: { app: mosquitto } }
spec:
  serviceName: mosquitto
  replicas: 1
  selector: { matchLabels: { app: mosquitto } }
  template:
    metadata:
      labels: { app: mosquitto }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: mosquitto
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1883
        runAsGroup: 1883
        fsGroup: 1883
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: mosquitto
          image: eclipse-mosquitto:2.0.23
          command: [sh, /config/run-mosquitto.sh, /config/mosquitto.conf]
          ports:
            - { name: tcp-mqtt, containerPort: 1883 }
            - { name: tcp-ingest, containerPort: 1885 }
          # Frequent, because no device reaches the broker until this succeeds.
          startupProbe:
            tcpSocket: { port: tcp-mqtt }
            timeoutSeconds: 5
            periodSeconds: 1
            failureThreshold: 3600
          readinessProbe:
            tcpSocket: { port: tcp-mqtt }
            timeoutSeconds: 5
            periodSeconds: 5
          resources:
            requests: { cpu: 50m, memory: 256Mi }
            limits: { memory: 3Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /mosquitto/data }
            # On the volume, so that the broker can restart while PostgreSQL is down.
            - { name: data, subPath: logins, mountPath: /mosquitto/logins, readOnly: true }
            - { name: config, mountPath: /config, readOnly: true }
        # Writes the broker's logins from the registry.
        - name: broker-logins
          image: telltale:0.8.0
          args:
            - node
            - dist/scripts/broker-logins.js
            - --folder=/logins
            - --ingest-password-file=/secrets/mqtt-password
            - --admin-host=0.0.0.0
            - --admin-port=9104
          env:
            - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
            - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
          ports:
            - { name: http-admin, containerPort: 9104 }
          # No readiness probe: /readyz fails without the database, which would take the broker out of its Service.
          livenessProbe:
            httpGet: { path: /healthz, port: http-admin }
            timeoutSeconds: 5
            initialDelaySeconds: 30
            periodSeconds: 10
          resources:
            requests: { cpu: 10m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: data, subPath: logins, mountPath: /logins }
      volumes:
        - { name: config, configMap: { name: mosquitto } }
        - { name: secrets, secret: { secretName: broker-logins, defaultMode: 288 } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 5Gi } }
---
apiVersion: v1
kind: Service
metadata: { name: mosquitto, labels: { app: mosquitto } }
spec:
  selector: { app: mosquitto }
  ports:
    - { name: tcp-mqtt, port: 1883 }
    - { name: tcp-ingest, port: 1885 }
    - { name: http-admin, port: 9104 }
