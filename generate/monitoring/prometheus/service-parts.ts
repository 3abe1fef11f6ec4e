import { SERVICE_NAMES, SERVICES } from '../../../contracts/services.ts';

const BEGIN = '# Written by "npm run dashboards" for every service.';
const END = '# Until here.';

const scrapeJobs = SERVICE_NAMES.map(
  (name) => `\
  - job_name: ${name}
    dns_sd_configs: [{ names: [${name}], type: A, port: ${SERVICES[name].adminPort}, refresh_interval: 15s }]`,
).join('\n');

const all = `job=~"${SERVICE_NAMES.join('|')}"`;
const absences = SERVICE_NAMES.map((name) => `            or absent(up{job="${name}"})`).join('\n');
const runningRules = `\
      - alert: TelltaleServiceDown
        expr: |
          up{${all}} == 0
${absences}
            or label_replace(
              count by (job) (up{${all}})
                < max_over_time(count by (job) (up{${all}})[15m:15s]),
              "instance", "one that was there", "", "")
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} at {{ if $labels.instance }}{{ $labels.instance }}{{ else }}no address{{ end }} is down'
          runbook: docs/runbooks.md#telltaleservicedown

      - alert: TelltaleRestarts
        expr: sum by (job, instance) (changes(process_start_time_seconds{${all}}[15m])) > 2
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} at {{ $labels.instance }} has restarted {{ $value }} times within 15 minutes'
          runbook: docs/runbooks.md#telltalerestarts`;

/** Generated sections in deploy/prometheus that list every service, by file path. */
const SECTIONS: Readonly<Record<string, string>> = {
  'deploy/prometheus/prometheus.yml': scrapeJobs,
  'deploy/prometheus/rules/alerting.yml': runningRules,
};

export const PROMETHEUS_FILES = Object.keys(SECTIONS);

/** Replaces the file's generated section with one built from the service manifest. */
export function withServiceSection(path: string, text: string): string {
  const pattern = new RegExp(`( *${BEGIN}\n)[^]*?(\n *${END})`);
  if (!pattern.test(text)) throw new Error(`${path} has no place for its services`);
  return text.replace(pattern, (_, begin: string, end: string) => `${begin}${SECTIONS[path] ?? ''}${end}`);
}
