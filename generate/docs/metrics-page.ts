import { extname } from 'node:path';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { z } from 'zod';
import { SERVICE_NAMES } from '../../contracts/services.ts';
import { LoginsMetrics } from '../../cli/fleet/broker-logins/logins-metrics.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';

interface Section {
  readonly title: string;
  readonly register: (registry: Registry) => unknown;
}

/** What `metrics.ts` of every service exports beside its own use. */
interface MetricsModule {
  readonly registerUnread: (registry: Registry) => void;
}

const SERVICE_SECTIONS: readonly Section[] = await Promise.all(
  SERVICE_NAMES.map(async (name) => {
    const { href } = new URL(`../../services/${name}/metrics${extname(import.meta.filename)}`, import.meta.url);
    const { registerUnread } = (await import(href)) as MetricsModule;
    return { title: `${name.charAt(0).toUpperCase()}${name.slice(1)}`, register: registerUnread };
  }),
);

const SECTIONS: readonly Section[] = [
  ...SERVICE_SECTIONS,
  { title: 'Logins of the broker', register: (registry) => new LoginsMetrics(registry) },
  { title: 'Every service', register: (registry) => new RedisMetrics(registry) },
  { title: 'Node.js', register: (registry) => collectDefaultMetrics({ register: registry }) },
];

const TABLE_HEAD = ['| metric | type | labels | meaning |', '| --- | --- | --- | --- |'];

const HEAD = `# Metrics

Each service answers \`/metrics\` on its admin port in the text format of Prometheus. Every metric has the label \`service\`; what else it is
told by stands here. Durations are in seconds, sizes in bytes; counters end in \`_total\` and begin anew with the process. No label
names a device, a person or an address.

[deploy/prometheus](../deploy/prometheus) scrapes them and has rules for alerts, [deploy/grafana](../deploy/grafana) shows them, and
[runbooks.md](runbooks.md) says what to do. This page is written by \`npm run docs:metrics\` from the code; a test fails when
the two disagree.
`;

export interface MetricDescription {
  readonly name: string;
  readonly type: string;
  readonly labels: readonly string[];
  readonly help: string;
}

/** What prom-client keeps of a metric, more than its types tell. */
const metricSchema = z.object({ name: z.string(), help: z.string(), labelNames: z.array(z.string()) });

/** By name. */
function describe({ register }: Section): readonly MetricDescription[] {
  const registry = new Registry();
  register(registry);
  return registry
    .getMetricsAsArray()
    .map((metric) => {
      const { name, help, labelNames } = metricSchema.parse(metric);
      return { name, help, labels: labelNames, type: metric.constructor.name.toLowerCase() };
    })
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

interface DescribedSection {
  readonly title: string;
  readonly metrics: readonly MetricDescription[];
}

/** What several services measure is in the section of the first of them. */
function describeSections(): readonly DescribedSection[] {
  const seen = new Set<string>();
  return SECTIONS.map((section) => {
    const metrics = describe(section).filter(({ name }) => !seen.has(name));
    for (const { name } of metrics) seen.add(name);
    return { title: section.title, metrics };
  });
}

/** docs/metrics.md as the code says it. */
export function createMetricsPage(): string {
  const sections = describeSections().map(({ title, metrics }) => {
    const rows = metrics.map(({ name, type, labels, help }) => {
      const told = labels.map((label) => `\`${label}\``).join(', ');
      return `| \`${name}\` | ${type} | ${told} | ${help} |`;
    });
    return [`## ${title}`, '', ...TABLE_HEAD, ...rows, ''].join('\n');
  });
  return `${HEAD}\n${sections.join('\n')}`;
}

/** All there are. */
export function describeMetrics(): readonly MetricDescription[] {
  return describeSections().flatMap(({ metrics }) => metrics);
}
