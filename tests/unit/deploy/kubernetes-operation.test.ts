import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { z } from 'zod';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { apiSettings } from '../../../services/api/config.ts';
import { configuration as jobs } from '../../../services/jobs/config.ts';
import { configuration as notifier } from '../../../services/notifier/config.ts';
import { configuration as worker } from '../../../services/worker/config.ts';
import { LATE_POOL_SIZE, READ_POOL_SIZE, WRITE_POOL_SIZE } from '../../../services/worker/databases.ts';
import { buildManifests, listContainers } from '../../support/manifests.ts';

const base = buildManifests('base', 'monitoring');
const rules = base.filter(({ kind }) => kind === 'PrometheusRule').map(({ spec }) => spec);

test('a worker starts without the database, and its pod is not ready before the migrations have run', () => {
  const [main, migrate] = listContainers(base, 'worker');
  assert.deepEqual(main?.args, ['node', 'dist/services/worker/main.js']);
  assert.ok(migrate?.readinessProbe);
});

test('the migrate container ends with 0 when its pod stops', async () => {
  const [, migrate] = listContainers(base, 'worker');
  const script = `node() { echo started; sleep 5; return 1; }\n${migrate?.args.at(-1)}`;
  const shell = spawn('sh', ['-c', script], { detached: true });
  await once(shell.stdout, 'data');
  shell.kill();
  await once(shell, 'exit');
  process.kill(-shell.pid!, 'SIGKILL');
  assert.equal(shell.exitCode, 0);
});

test('small leaves more than half of two cores to the cluster and to rolling updates', () => {
  const requests = JSON.stringify(buildManifests('overlays/small')).matchAll(/"requests":\{"cpu":"?(\d+)(m?)/g);
  const cores = [...requests].reduce((sum, [, amount, unit]) => sum + Number(amount) / (unit ? 1000 : 1), 0);
  assert.ok(cores > 0 && cores <= 0.9, `${cores} cores`);
});

test('a busy node or a restart takes no healthy server away from its clients', () => {
  const find = (kind: string, name: string): string =>
    JSON.stringify(base.find((each) => each.kind === kind && each.metadata.name === name));
  for (const name of ['ingest', 'broadcaster', 'api']) assert.match(find('Deployment', name), /"preStop":\{"sleep"/);
  for (const name of ['redis', 'postgres']) assert.match(find('Service', name), /"publishNotReadyAddresses":true/);
  const text = JSON.stringify(buildManifests('base', 'failover'));
  assert.equal(text.match(/"timeoutSeconds":5/g)?.length, text.match(/Probe":\{/g)?.length);
});

test('only the broker decides whether its pod receives MQTT connections', () => {
  const probed = listContainers(base, 'mosquitto').filter(({ readinessProbe }) => readinessProbe !== undefined);
  assert.deepEqual(
    probed.map(({ name }) => name),
    ['mosquitto'],
  );
});

test('the cluster gets the Prometheus rules of Docker Compose; "npm run dashboards" writes them', () => {
  const read = (name: string): unknown => parse(readFileSync(`deploy/prometheus/rules/${name}.yml`, 'utf8'));
  assert.deepEqual(rules, [read('recording'), read('alerting')]);
});

test('every job that the rules select is scraped under that name', () => {
  const relabelings = z.array(z.object({ targetLabel: z.string(), replacement: z.string() })).default([]);
  const monitorSchema = z.object({ endpoints: z.tuple([z.object({ relabelings })]) });
  const scraped = base
    .filter(({ kind }) => kind === 'ServiceMonitor')
    .map(({ spec, metadata }) => {
      const [endpoint] = monitorSchema.parse(spec).endpoints;
      return endpoint.relabelings.find(({ targetLabel }) => targetLabel === 'job')?.replacement ?? metadata.name;
    });
  const selected = JSON.stringify(rules).match(/(?<=job=\\")[\w-]+/g);
  assert.deepEqual(new Set(selected), new Set(scraped));
});

const MIGRATION_CONNECTIONS = 2;
/** Reserved for superusers, and room for the command line and Grafana. */
const SPARE_CONNECTIONS = 15;
const storing = worker.settings.TELLTALE_WORKER_PERSIST_LANES.parse(undefined) + 1;
const CONNECTIONS_PER_POD = {
  worker: storing + LATE_POOL_SIZE + READ_POOL_SIZE + WRITE_POOL_SIZE + MIGRATION_CONNECTIONS,
  api: apiSettings.TELLTALE_API_DATABASE_CONNECTIONS.parse(undefined),
  jobs: jobs.settings.TELLTALE_JOBS_DATABASE_CONNECTIONS.parse(undefined),
  notifier: notifier.settings.TELLTALE_NOTIFIER_DATABASE_CONNECTIONS.parse(undefined),
  mosquitto: 1,
};

for (const overlay of ['small', 'large']) {
  test(`${overlay}: PostgreSQL accepts every pool at full scale during a rolling update`, () => {
    const manifests = buildManifests(`overlays/${overlay}`);
    const count = z.int().default(0);
    const scaleSchema = z.object({ replicas: count, maxReplicas: count, maxReplicaCount: count });
    let needed = SPARE_CONNECTIONS;
    for (const [name, connections] of Object.entries(CONNECTIONS_PER_POD)) {
      const own = manifests.filter(({ metadata }) => metadata.name === name);
      const replicas = Math.max(1, ...own.flatMap(({ spec }) => Object.values(scaleSchema.parse(spec ?? {}))));
      needed += (replicas + 1) * connections;
    }
    const [postgres] = listContainers(manifests, 'postgres');
    const allowed = Number(/max_connections=(\d+)/.exec(postgres?.args.join(' ') ?? '')?.[1] ?? 100);
    assert.ok(needed <= allowed, `${needed} connections are needed, ${allowed} allowed`);
    const patroni = readFileSync('deploy/kubernetes/components/failover/files/patroni.yml', 'utf8');
    assert.ok(needed <= Number(/max_connections: (\d+)/.exec(patroni)?.[1]), `Patroni must allow ${needed}`);
  });
}

/** From docs/own-servers.md, "Redis": a message with 30 readings, plus a quarter. */
const BACKLOG_BYTES_PER_MESSAGE = 1550 * 1.25;
const bytesOf = (size = ''): number =>
  Number.parseInt(size, 10) * 1024 ** ('kmgt'.indexOf(/[a-z]/.exec(size.toLowerCase())?.[0] ?? '') + 1);

for (const [overlay, ...components] of [['small'], ['large', 'large-storage', 'failover']]) {
  test(`${overlay}: a full backlog fits into maxmemory, which uses its container and fits its volume`, () => {
    const manifests = buildManifests(`overlays/${overlay}`, ...components);
    const redis = JSON.stringify(
      manifests.find(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'redis'),
    );
    const configured = /^maxmemory (\w+)/m.exec(readFileSync('deploy/kubernetes/base/files/redis.conf', 'utf8'))?.[1];
    const maxmemory = bytesOf(/"--maxmemory","(\w+)"/.exec(redis)?.[1] ?? configured);
    const backlog = Number(/MAX_BACKLOG","value":"(\d+)"/.exec(JSON.stringify(manifests))?.[1]);
    const backlogShare = (backlog * DEFAULT_SHARD_COUNT * BACKLOG_BYTES_PER_MESSAGE) / maxmemory;
    const memoryShare = maxmemory / bytesOf(/"limits":\{"memory":"(\w+)"/.exec(redis)?.[1]);
    assert.ok(backlogShare > 0.5 && backlogShare < 1, `the backlog takes ${backlogShare} of maxmemory`);
    assert.ok(memoryShare > 0.5 && memoryShare < 0.75, `maxmemory takes ${memoryShare} of the limit`);
    assert.ok(bytesOf(/"storage":"(\w+)"/.exec(redis)?.[1]) >= 3 * maxmemory, 'the volume cannot hold a rewrite');
  });
}
