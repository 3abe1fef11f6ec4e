# Scrapes every process by its service name in docker-compose.yml. A scaled service resolves to several addresses, each of which
# becomes a target.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules/recording.yml
  - rules/alerting.yml

# Uncomment to send alerts to your Alertmanager.
# alerting:
#   alertmanagers:
#     - static_configs: [{ targets: ['alertmanager:9093'] }]

scrape_configs:
  # Written by "npm run dashboards" for every service.
  - job_name: ingest
    dns_sd_configs: [{ names: [ingest], type: A, port: 9101, refresh_interval: 15s }]
  - job_name: worker
    dns_sd_configs: [{ names: [worker], type: A, port: 9102, refresh_interval: 15s }]
  - job_name: broadcaster
    dns_sd_configs: [{ names: [broadcaster], type: A, port: 9103, refresh_interval: 15s }]
  - job_name: api
    dns_sd_configs: [{ names: [api], type: A, port: 9105, refresh_interval: 15s }]
  - job_name: jobs
    dns_sd_configs: [{ names: [jobs], type: A, port: 9107, refresh_interval: 15s }]
  - job_name: notifier
    dns_sd_configs: [{ names: [notifier], type: A, port: 9106, refresh_interval: 15s }]
  # Until here.
  # A static target, so that a missing instance is noticed. Remove it if you do not use MQTT or write the logins on a timer.
  - job_name: broker-logins
    static_configs: [{ targets: ['broker-logins:9104'] }]
  - job_name: prometheus
    static_configs: [{ targets: ['localhost:9090'] }]
