apiVersion: batch/v1
kind: CronJob
metadata: { name: backup, labels: { app: backup } }
spec:
  # Keep --every equal to this interval.
  schedule: '0 3 * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 43200
      template:
        metadata:
          labels: { app: backup }
          # An ordinary Istio sidecar would keep the job from completing.
          annotations: { sidecar.istio.io/nativeSidecar: 'true' }
        spec:
          restartPolicy: Never
          # The mesh already lets this identity reach Redis and PostgreSQL.
          serviceAccountName: jobs
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10007
            runAsGroup: 10007
            fsGroup: 10007
            # The default would make earlier archives group-writable at each start.
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: telltale:0.8.0
              args: [node, dist/cli/main.js, backup, /backups, --secrets=/secrets, --keep=7, --every=1d]
              env:
                - { name: REDIS_URL_FILE, value: '/secrets/redis-url' }
                - { name: DATABASE_URL_FILE, value: '/secrets/database-url' }
                - name: TELLTALE_BACKUP_PASSPHRASE
                  valueFrom: { secretKeyRef: { name: backup, key: passphrase, optional: true } }
              resources:
                requests: { cpu: 100m, memory: 256Mi }
                limits: { memory: 512Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: secrets, mountPath: /secrets, readOnly: true }
                - { name: backups, mountPath: /backups }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: backups } }
            - name: secrets
              projected:
                defaultMode: 288
                sources:
                  - secret: { name: api }
                  - secret:
                      name: signing-keys
                      items:
                        - { key: signing-key.json, path: tokens/signing-key.json }
                        - { key: jwks.json, path: tokens/jwks.json }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: backups, labels: { app: backup } }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 100Gi } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: backup }
spec:
  podSelector: { matchLabels: { app: backup } }
  policyTypes: [Egress]
  egress:
    - to: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [redis, postgres] }] } }]
      ports: [{ port: 6379, protocol: TCP }, { port: 5432, protocol: TCP }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: backup-to-stores }
spec:
  podSelector: { matchExpressions: [{ key: app, operator: In, values: [redis, postgres] }] }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app: backup } } }]
      ports: [{ port: 6379, protocol: TCP }, { port: 5432, protocol: TCP }]
