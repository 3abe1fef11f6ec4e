# Queue consumers scale on their backlog (KEDA queries Prometheus); the other services scale on load.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: ingest }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: ingest }
  minReplicas: 3
  maxReplicas: 20
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 65 } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: broadcaster }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: broadcaster }
  minReplicas: 2
  maxReplicas: 20
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 65 } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: api }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: api }
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 70 } }
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: { name: worker }
spec:
  scaleTargetRef: { name: worker }
  minReplicaCount: 3
  maxReplicaCount: 16
  cooldownPeriod: 600
  triggers:
    - type: prometheus
      metricType: Value
      metadata:
        serverAddress: http://prometheus-operated.monitoring:9090
        query: 'max(stream_lag_seconds{service="worker"}) or vector(0)'
        threshold: '5'
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: { name: notifier }
spec:
  scaleTargetRef: { name: notifier }
  minReplicaCount: 2
  maxReplicaCount: 8
  cooldownPeriod: 600
  triggers:
    - type: prometheus
      metricType: Value
      metadata:
        serverAddress: http://prometheus-operated.monitoring:9090
        query: 'max(notify_stream_lag_seconds) or vector(0)'
        threshold: '10'
