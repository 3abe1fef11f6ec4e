import { extname } from 'node:path';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { z } from 'zod';
import { SERVICE_NAMES } from '../../contracts/services.ts';
import { BrokerLoginMetrics } from '../../services/broker-logins/logins-metrics.ts';
import { registerBuildInfo } from '../../platform/metrics/build-metrics.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import { GatewayMetrics } from '../../services/gateway/metrics.ts';

interface Section {
  readonly title: string;
  readonly register: (registry: Registry) => unknown;
}

/** The export that each service's `metrics.ts` provides for this generator. */
interface MetricsModule {
  readonly registerMetricsForDocs: (registry: Registry) => void;
}

const SERVICE_SECTIONS: readonly Section[] = await Promise.all(
  SERVICE_NAMES.map(async (name) => {
    const { href } = new URL(`../../services/${name}/metrics${extname(import.meta.filename)}`, import.meta.url);
    const { registerMetricsForDocs } = (await import(href)) as MetricsModule;
    return { title: `${name.charAt(0).toUpperCase()}${name.slice(1)}`, register: registerMetricsForDocs };
  }),
);

const SECTIONS: readonly Section[] = [
  ...SERVICE_SECTIONS,
  { title: 'Broker logins', register: (registry) => new BrokerLoginMetrics(registry) },
  { title: 'Gateway', register: (registry) => new GatewayMetrics(registry) },
  { title: 'Every service', register: (registry) => [new RedisMetrics(registry), registerBuildInfo(registry)] },
  { title: 'Node.js', register: (registry) => collectDefaultMetrics({ register: registry }) },
];

const TABLE_HEAD = ['| metric | type | labels | meaning |', '| --- | --- | --- | --- |'];

const HEAD = `# Metrics

Each service serves \`/metrics\` on its admin port in the Prometheus text format. Every metric has the label \`service\`; its other labels are listed here. Durations are in seconds, sizes in bytes; counters end in \`_total\` and reset when the process restarts. No label
names a device, a person or an address.

[deploy/prometheus](../deploy/prometheus) scrapes them and has alerting rules, [deploy/grafana](../deploy/grafana) shows them, and
[runbooks.md](runbooks.md) says what to do. This page is written by \`npm run docs:metrics\` from the code; a test fails when
the two disagree.
`;

export interface MetricDescription {
  readonly name: string;
  readonly type: string;
  readonly labels: readonly string[];
  readonly help: string;
}

/** Fields that prom-client has on a metric but omits from its types. */
const metricSchema = z.object({ name: z.string(), help: z.string(), labelNames: z.array(z.string()) });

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

/** A metric shared by several services is listed under the first. */
function describeSections(): readonly DescribedSection[] {
  const seen = new Set<string>();
  return SECTIONS.map((section) => {
    const metrics = describe(section).filter(({ name }) => !seen.has(name));
    for (const { name } of metrics) seen.add(name);
    return { title: section.title, metrics };
  });
}

export function renderMetricsReferencePage(): string {
  const sections = describeSections().map(({ title, metrics }) => {
    const rows = metrics.map(({ name, type, labels, help }) => {
      const labelList = labels.map((label) => `\`${label}\``).join(', ');
      return `| \`${name}\` | ${type} | ${labelList} | ${help} |`;
    });
    return [`## ${title}`, '', ...TABLE_HEAD, ...rows, ''].join('\n');
  });
  return `${HEAD}\n${sections.join('\n')}`;
}

export function listMetricDescriptions(): readonly MetricDescription[] {
  return describeSections().flatMap(({ metrics }) => metrics);
}
