apiVersion: 1

datasources:
  - name: Prometheus
    uid: telltale-prometheus
    type: prometheus
    access: proxy
    url: http://prometheus:9090
    isDefault: true
    jsonData:
      timeInterval: 15s

  - name: PostGIS
    uid: telltale-postgis
    type: grafana-postgresql-datasource
    access: proxy
    url: postgres:5432
    # This role can read readings and alerts, but no keys.
    user: telltale_reader
    secureJsonData:
      password: $__file{/secrets/grafana/database-password}
    jsonData:
      database: telltale
      sslmode: disable
      postgresVersion: 1700
      maxOpenConns: 5
