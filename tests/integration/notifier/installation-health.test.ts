import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { parseInstallationRecord } from '../../../contracts/redis/installation-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { FormulaFaultReader } from '../../../control/system/health/read-formula-faults.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { describeFinding } from '../../../core/health/describe-finding.ts';
import type { FindingCode } from '../../../core/health/finding.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { reportAnonymousAccess } from '../../../platform/redis/anonymous-access.ts';
import { InstallationProbe } from '../../../services/notifier/probe/installation-probe.ts';
import { eventually } from '../../support/eventually.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const log = createLogger('test', 'silent');
let stores: WorkerStores;

before(async () => {
  stores = await openWorkerStores();
});
after(async () => await stores[Symbol.asyncDispose]());

const openProbe = (diskDir: string) =>
  new InstallationProbe({
    database: stores.database,
    databaseUrl: stores.databaseUrl,
    redis: stores.redis,
    log,
    diskDir,
    haveNoticesRecipient: () => undefined,
    findLowNtfyHosts: () => [],
  });
const readRecord = async () => parseInstallationRecord(await stores.redis.hgetall(redisKeys.installation));

async function findingsOf(code: FindingCode): Promise<string[]> {
  const { findings } = await new HealthMonitor(stores).report();
  return findings.filter((each) => each.code === code).map((each) => `${each.level}: ${describeFinding(each).cause}`);
}

async function changeRecord(part: 'disk' | 'api', ageS: number, changes: object = {}): Promise<void> {
  const stored = (await readRecord())[part];
  assert.ok(stored);
  await stores.redis.hset(
    redisKeys.installation,
    part,
    JSON.stringify({ ...stored, ...changes, checkedMs: stored.checkedMs - ageS * 1000 }),
  );
}

test('a filling disk is a warning and then a problem, for as long as a notifier measures it', async () => {
  // 1.44 GB a day.
  await stores.database.query(
    `INSERT INTO storage_samples SELECT now() - n * interval '1 minute', (100 - n) * 1e6, false FROM generate_series(0, 70) n`,
  );
  const probe = openProbe(tmpdir());
  await eventually(async () => {
    await probe.pass();
    assert.ok((await readRecord()).disk?.rate, 'no growth rate yet');
  });
  const withFree = async (freeBytes: number, ageS = 0): Promise<string> => {
    await changeRecord('disk', ageS, { freeBytes });
    return (await findingsOf('disk-low')).join();
  };
  assert.equal(await withFree(50e9), '');
  assert.match(await withFree(20e9), /^warning: .* 20 GB free, which lasts less than 14 days/);
  assert.match(await withFree(2e9), /^problem: .* less than 2 days/);
  assert.match(await withFree(5e6), /^problem: .* 5 MB free; /);
  assert.equal(await withFree(5e6, 60), '');
});

test('an API that has run and stays away is a problem', async () => {
  await stores.database.query(`INSERT INTO accounts (id, handle, name, role) VALUES ('a', 'ana', 'Ana', 'admin')`);
  const probe = openProbe('none');
  const findAfter = async (seconds: number): Promise<number> => {
    await changeRecord('api', seconds);
    await probe.pass();
    return (await findingsOf('api-down')).length;
  };
  await probe.pass();
  assert.equal((await readRecord()).api, undefined, 'the API is optional');
  const runApi = async (): Promise<ResourceStack> => {
    const resources = new ResourceStack(log);
    await reportAnonymousAccess(
      stores.redis,
      { service: 'api', host: '::', port: 1, public_page: false },
      { log, resources },
    );
    await probe.pass();
    return resources;
  };
  await (await runApi()).close();
  assert.equal(await findAfter(3600), 0, 'the whole installation was stopped');
  assert.equal(await findAfter(30), 1);
  const api = await runApi();
  assert.equal(await findAfter(0).finally(() => api.close()), 0);
});

test('the first check of a formula covers a large fleet, and a later check of a part keeps the other faults', async () => {
  const common = { id: 'x', version: 1, severity: 'Minor', headline: 'X', when: 'above', limit: 1, clear_limit: 1 };
  const rule = ruleSchema.parse({ ...common, kind: 'formula', formula: 'x', inputs: { x: { metric: 'x' } } });
  assert.ok(rule.kind === 'formula');
  const device = { site: null, owner: null, position: null, zones: [], tags: [], status: 'Actual' } as const;
  const devices = Array.from({ length: 2500 }, (_, id) => ({
    ...device,
    id: `d${id}`,
    metrics: new Map([['x', null]]),
  }));
  const model = new RuleCoverageAnalyser({ rules: [rule], unreadableRules: [], devices, zones: new Map() });
  const reader = new FormulaFaultReader(stores.redis);
  const countFaults = async () => (await reader.read(model)).get(rule)?.size;
  assert.deepEqual([await countFaults(), await countFaults()], [2500, 2500]);
});
