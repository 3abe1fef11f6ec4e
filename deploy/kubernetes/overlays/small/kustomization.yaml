# One replica of each service. "../../make-secrets.sh small" writes the secret files.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: telltale
resources: [../../base]
# make-secrets.sh writes this folder, with the components that the installation uses. Run it again after each upgrade.
components: [secrets]
images:
  - { name: telltale, newTag: 0.8.0 }
# Stable secret names let services pick up new keys without a restart.
generatorOptions: { disableNameSuffixHash: true }
secretGenerator:
  - name: ingest
    files: [secrets/ingest/redis-url, secrets/ingest/mqtt-url, secrets/ingest/mqtt-group]
  - name: worker
    files: [secrets/worker/redis-url, secrets/worker/database-url]
  - name: broadcaster
    files: [secrets/broadcaster/redis-url]
  - name: api
    files: [secrets/api/redis-url, secrets/api/database-url, secrets/api/key-ring]
  - name: jobs
    files: [secrets/jobs/redis-url, secrets/jobs/database-url, secrets/jobs/key-ring]
  - name: notifier
    files: [secrets/notifier/redis-url, secrets/notifier/database-url, secrets/notifier/key-ring]
  - name: broker-logins
    files: [secrets/broker-logins/redis-url, secrets/broker-logins/database-url, secrets/broker-logins/mqtt-password]
  - name: redis
    files: [secrets/redis/password, secrets/redis/auth.conf]
  - name: postgres
    files: [secrets/postgres/superuser-password, secrets/postgres/owner-password, secrets/postgres/reader-password]
  - name: service-keys
    files: [secrets/api/service-keys/k1]
  - name: signing-keys
    files: [secrets/tokens/signing-key.json, secrets/tokens/jwks.json]
  - name: token-keys
    files: [secrets/tokens/jwks.json]
