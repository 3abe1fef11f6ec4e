# PostGIS. For your own server instead, see components/managed-postgres.
apiVersion: v1
kind: ServiceAccount
metadata: { name: postgres, labels: { app: postgres } }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: postgres, labels: { app: postgres } }
spec:
  serviceName: postgres
  replicas: 1
  selector: { matchLabels: { app: postgres } }
  template:
    metadata:
      labels: { app: postgres }
      annotations:
        # The pod has no network access until the Istio sidecar is running.
        proxy.istio.io/config: '{ "holdApplicationUntilProxyStarts": true }'
    spec:
      serviceAccountName: postgres
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: postgres
          # Built from deploy/docker/postgres.
          image: telltale-postgres:17-3.5
          env:
            - { name: POSTGRES_USER, value: 'postgres' }
            - { name: POSTGRES_DB, value: 'telltale' }
            - { name: POSTGRES_PASSWORD_FILE, value: '/secrets/postgres/superuser-password' }
            - { name: POSTGRES_INITDB_ARGS, value: '--data-checksums --auth-host=scram-sha-256' }
            - { name: PGDATA, value: '/var/lib/postgresql/data/pgdata' }
          ports:
            - { name: tcp-postgres, containerPort: 5432 }
          startupProbe:
            exec: { command: [pg_isready, -h, 127.0.0.1, -U, postgres, -d, telltale] }
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 120
          readinessProbe:
            exec: { command: [pg_isready, -h, 127.0.0.1, -U, postgres, -d, telltale] }
            timeoutSeconds: 5
            periodSeconds: 5
          resources:
            requests: { cpu: 150m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
            - {
                name: roles,
                mountPath: /docker-entrypoint-initdb.d/20-roles.sh,
                subPath: postgres-roles.sh,
                readOnly: true,
              }
            - { name: secrets, mountPath: /secrets/postgres, readOnly: true }
            - { name: run, mountPath: /var/run/postgresql }
            - { name: tmp, mountPath: /tmp }
            - { name: shm, mountPath: /dev/shm }
      volumes:
        - { name: roles, configMap: { name: postgres } }
        - { name: secrets, secret: { secretName: postgres, defaultMode: 288 } }
        - { name: run, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 256Mi } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 50Gi } }
---
apiVersion: v1
kind: Service
metadata: { name: postgres, labels: { app: postgres } }
spec:
  clusterIP: None
  # A slow probe must not remove the only server's name from DNS.
  publishNotReadyAddresses: true
  selector: { app: postgres }
  ports:
    - { name: tcp-postgres, port: 5432 }
