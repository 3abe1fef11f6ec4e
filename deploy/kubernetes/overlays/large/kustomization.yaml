# For many thousands of devices: multiple replicas, autoscaling, and secrets from an external store.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: telltale
bases: [../../base]
resources:
  - secrets.yaml
  - scaling.yaml
images:
  - { name: telltale, newTag: 0.4.0 }
patchesStrategicMerge:
  - sizes.yaml
  - secrets/token-keys.yaml
