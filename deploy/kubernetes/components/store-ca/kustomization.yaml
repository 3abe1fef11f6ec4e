# Trusts the certificate authority of managed stores. "make-secrets.sh --ca-file" adds this, and the ConfigMap.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { labelSelector: 'app in (ingest, worker, broadcaster, api, jobs, notifier)', kind: Deployment }
    patch: |-
      - { op: add, path: /spec/template/spec/volumes/-, value: { name: ca, configMap: { name: store-ca } } }
      - { op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: { name: ca, mountPath: /ca } }
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: NODE_EXTRA_CA_CERTS, value: /ca/ca.pem } }
  - target: { name: mosquitto, kind: StatefulSet }
    patch: |-
      - { op: add, path: /spec/template/spec/volumes/-, value: { name: ca, configMap: { name: store-ca } } }
  # The second containers: migrate and broker-logins.
  - target: { name: worker|mosquitto, kind: Deployment|StatefulSet }
    patch: |-
      - { op: add, path: /spec/template/spec/containers/1/volumeMounts/-, value: { name: ca, mountPath: /ca } }
      - { op: add, path: /spec/template/spec/containers/1/env/-, value: { name: NODE_EXTRA_CA_CERTS, value: /ca/ca.pem } }
  - target: { name: backup, kind: CronJob }
    patch: |-
      - op: add
        path: /spec/jobTemplate/spec/template/spec/volumes/-
        value: { name: ca, configMap: { name: store-ca } }
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-
        value: { name: ca, mountPath: /ca }
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/env/-
        value: { name: NODE_EXTRA_CA_CERTS, value: /ca/ca.pem }
