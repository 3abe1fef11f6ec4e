import { readFileSync, writeFileSync } from 'node:fs';
import { DASHBOARDS, formatDashboardJson } from './grafana/dashboard-files.ts';
import { formatPrometheusRules, PROMETHEUS_RULE_FILE } from './prometheus/prometheus-rule.ts';
import { PROMETHEUS_FILES, withServiceSection } from './prometheus/service-parts.ts';

/**
 * Regenerates the Grafana dashboards and the generated Prometheus configuration; tests fail if they are out of date.
 */
for (const [name, dashboard] of Object.entries(DASHBOARDS)) {
  writeFileSync(`deploy/grafana/dashboards/${name}.json`, formatDashboardJson(dashboard));
}
for (const path of PROMETHEUS_FILES) writeFileSync(path, withServiceSection(path, readFileSync(path, 'utf8')));
writeFileSync(PROMETHEUS_RULE_FILE, formatPrometheusRules());
