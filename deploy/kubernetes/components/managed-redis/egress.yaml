apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: managed-redis }
spec:
  podSelector:
    matchExpressions:
      - { key: app, operator: In, values: [ingest, worker, broadcaster, api, jobs, notifier, mosquitto, backup] }
  policyTypes: [Egress]
  egress:
    # To any address, because a managed server's can change.
    - ports: [{ port: 6379, protocol: TCP }, { port: 26379, protocol: TCP }]
