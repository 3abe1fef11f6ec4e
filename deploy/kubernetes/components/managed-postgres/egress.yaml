apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: managed-postgres }
spec:
  podSelector:
    matchExpressions:
      - { key: app, operator: In, values: [worker, api, jobs, notifier, mosquitto, backup] }
  policyTypes: [Egress]
  egress:
    # To any address, because a managed server's can change.
    - ports: [{ port: 5432, protocol: TCP }]
