apiVersion: 1

providers:
  - name: telltale
    folder: Telltale
    type: file
    # Changes made in the browser are not saved: edit generate/monitoring/grafana and run "npm run dashboards".
    allowUiUpdates: false
    options:
      path: /etc/grafana/dashboards
