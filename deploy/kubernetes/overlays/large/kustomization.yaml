# For many thousands of devices: multiple replicas, autoscaling, failover, and secrets from an external store.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: telltale
resources:
  - ../../base
  - secrets.yaml
  - scaling.yaml
# make-secrets.sh writes this folder, with the components that the installation uses. Run it again after each upgrade.
components: [secrets]
images:
  - { name: telltale, newTag: 0.8.0 }
patches: [{ path: sizes.yaml }]
