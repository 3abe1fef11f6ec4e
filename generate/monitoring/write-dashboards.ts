import { readFileSync, writeFileSync } from 'node:fs';
import { DASHBOARDS, formatDashboard } from './grafana/dashboard-files.ts';
import { formatPrometheusRules, PROMETHEUS_RULE_FILE } from './prometheus/prometheus-rule.ts';
import { PROMETHEUS_FILES, withServiceParts } from './prometheus/service-parts.ts';

/** Writes deploy/grafana/dashboards anew, and what names every service in deploy/prometheus; tests fail while they are not what the code says. */
for (const [name, dashboard] of Object.entries(DASHBOARDS)) {
  writeFileSync(`deploy/grafana/dashboards/${name}.json`, formatDashboard(dashboard));
}
for (const path of PROMETHEUS_FILES) writeFileSync(path, withServiceParts(path, readFileSync(path, 'utf8')));
writeFileSync(PROMETHEUS_RULE_FILE, formatPrometheusRules());
