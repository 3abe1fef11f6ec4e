# Base manifests. Apply an overlay instead: kubectl apply -k deploy/kubernetes/overlays/small
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: telltale
resources:
  - namespace.yaml
  - ingest.yaml
  - worker.yaml
  - broadcaster.yaml
  - api.yaml
  - jobs.yaml
  - notifier.yaml
  - mosquitto.yaml
  - redis.yaml
  - postgres.yaml
  - network-policies.yaml
  - mesh.yaml
  - monitors.yaml
  - prometheus-rules.yaml
configMapGenerator:
  - name: redis
    files: [files/redis.conf, files/redis-health.sh]
  - name: postgres
    files: [files/postgres-roles.sh]
  - name: mosquitto
    files: [files/mosquitto.conf, files/run-mosquitto.sh]
