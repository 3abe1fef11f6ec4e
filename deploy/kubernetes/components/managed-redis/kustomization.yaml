# Uses an existing Redis server. "make-secrets.sh --redis-url" adds this, and allows the URL's ports.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [egress.yaml]
# Not deleted, so that applying this stops a server that was running, and keeps its volume.
replicas: [{ name: redis, count: 0 }]
