import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { JobDetails } from '../../../contracts/api/jobs.ts';
import { ruleSetCheckSchema } from '../../../contracts/api/rule-sets.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { OFFLINE_TEMPLATE } from '../../../core/detection/rules/offline-template.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

let api: RunningApi;
let jobs: AsyncDisposable;
let north: string;

const inForce = { ...thresholdRule({ id: 'shaking', scope: { metrics: ['x'] }, limit: 50, clear_limit: 40 }) };

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const region = await ObservedRegion.open(api.stores, [inForce]);
  const nowMs = Date.now();
  // Two waves on each device: one up to 59, one up to 24.
  const readings = Array.from({ length: 100 }, (_, index) =>
    numberReading('x', (nowMs - 51_000 + index * 500) * 1000, index < 50 ? index + 10 : (index - 50) / 2),
  );
  await region.send(...['north-1', 'south-1'].map((device) => ({ device, readings })));
  await region.sumUp();
  jobs = await runJobs(api);
  north = await api.signInAs({ handle: 'ana', role: 'operator', zones: ['north'] });
});
after(async () => {
  await jobs[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

async function finish(
  token: string,
  started: { readonly status: number; readonly body: unknown },
): Promise<JobDetails> {
  assert.equal(started.status, 202, JSON.stringify(started.body));
  const { id } = started.body as { id: string };
  return await eventually(async () => {
    const job = (await api.ask('GET', `/v1/jobs/${id}`, { token })).body as unknown as JobDetails;
    assert.ok(job.ended_at !== null, JSON.stringify(job));
    return job;
  });
}

test('the offline switch lists its devices and its backtest is refused with the reason', async () => {
  const body = { rule: OFFLINE_TEMPLATE.rules[0] };
  const refused = await api.ask('POST', '/v1/rules/backtests', { token: north, body });
  assert.equal(refused.status, 422);
  assert.match(JSON.stringify(refused.body), /the offline switch limit-offline cannot be backtested, because/);
  const rules = [{ ...body.rule, limit_for: undefined, scope: { metrics: ['*'], zones: ['north'] } }];
  const checked = await api.ask('POST', '/v1/rule-sets/checks?devices=true', { token: north, body: { rules } });
  const [check] = ruleSetCheckSchema.parse(checked.body).items;
  assert.deepEqual([check?.errors, check?.watched?.items.map(({ device }) => device)], [[], ['north-1']]);
  assert.doesNotMatch(JSON.stringify(check?.warnings), /\*|metric/);
});

test('a changed rule is told with what the version in force tells, of the devices that one sees', async () => {
  const { version, enabled, ...given } = inForce;
  const rule = { ...given, limit: 20, clear_limit: 10 };
  const started = await api.ask('POST', '/v1/rules/backtests', { token: north, body: { rule } });
  const job = await finish(north, started);
  assert.deepEqual([job.state, job.problem, job.progress], ['done', null, 1]);
  const { result } = job;
  assert.ok(result?.kind === 'rule-backtest');
  assert.deepEqual([result.devices, result.readings, result.shortened], [1, 100, false]);
  assert.deepEqual([result.count, result.count_in_force, result.version_in_force], [2, 1, version]);
  assert.deepEqual(
    result.told.map(({ device, told_in_force: known }) => [device, known]),
    [
      ['north-1', true],
      ['north-1', true],
    ],
  );
  assert.deepEqual(result.no_longer_told, []);
  assert.equal(Math.max(...result.peaks.map(({ value }) => value)), 59);
  assert.equal(enabled, true);
});

test('a limit that is too high is told by what is no longer told', async () => {
  const { version: _version, ...rule } = inForce;
  const body = { rule: { ...rule, limit: 100 }, period: 'week' };
  const { result } = await finish(north, await api.ask('POST', '/v1/rules/backtests', { token: north, body }));
  assert.ok(result?.kind === 'rule-backtest');
  assert.deepEqual([result.count, result.count_in_force, result.told], [0, 1, []]);
  assert.deepEqual(
    result.no_longer_told.map(({ device, strongest }) => [device, strongest]),
    [['north-1', 51]],
  );
});

test('the version in force would have told what it has told: the same devices and times', async () => {
  const { version: _version, ...rule } = inForce;
  const admin = await api.signInAs({ handle: 'dora', role: 'admin' });
  const job = await finish(admin, await api.ask('POST', '/v1/rules/backtests', { token: admin, body: { rule } }));
  assert.ok(job.result?.kind === 'rule-backtest');
  const live = (await readTransitions(api.stores.redis)).flatMap(({ transition: { kind, subject, at_us: atUs } }) =>
    kind === 'raised' ? [[subject, Math.floor(atUs / 1000)]] : [],
  );
  assert.equal(live.length, 2);
  assert.deepEqual(job.result.told.map(({ device, at }) => [device, Date.parse(at)]).sort(), live.sort());
});

test('a rule that cannot work is refused at once, with the member', async () => {
  const rule = { ...inForce, version: undefined, scope: { metrics: [] } };
  const { status, body } = await api.ask('POST', '/v1/rules/backtests', { token: north, body: { rule } });
  assert.equal(status, 422);
  assert.deepEqual(
    (body as { errors: readonly { pointer: string }[] }).errors.map(({ pointer }) => pointer),
    ['/rule/scope/metrics'],
  );
});

test('nobody sees the jobs of others, but for admins of all zones', async () => {
  const { version, ...rule } = inForce;
  const job = await finish(north, await api.ask('POST', '/v1/rules/backtests', { token: north, body: { rule } }));
  const other = await api.signInAs({ handle: 'ben', role: 'admin', zones: ['north'] });
  const admin = await api.signInAs({ handle: 'cleo', role: 'admin' });
  assert.equal((await api.ask('GET', `/v1/jobs/${job.id}`, { token: other })).status, 404);
  assert.deepEqual((await api.ask('GET', '/v1/jobs', { token: other })).body, { items: [], next: null });
  const { items } = (await api.ask('GET', '/v1/jobs', { token: admin })).body as { items: readonly JobDetails[] };
  assert.deepEqual([items[0]?.id, items[0]?.by, version], [job.id, 'ana', 1]);
});

test('jobs wait for the service: a sixth is refused, one that is stopped is never begun, and the embedded database tells the same', async () => {
  const { version: _version, ...rule } = inForce;
  const token = await api.signInAs({ handle: 'eva', role: 'operator' });
  const ask = async () => await api.ask('POST', '/v1/rules/backtests', { token, body: { rule } });
  const before = await finish(token, await ask());
  await jobs[Symbol.asyncDispose]();
  const [stopped, ...others] = await Promise.all(Array.from({ length: 5 }, ask));
  assert.ok(stopped !== undefined);
  assert.equal((await ask()).status, 429);
  const path = `/v1/jobs/${String(stopped.body['id'])}`;
  assert.equal((await api.ask('POST', `${path}/cancellation`, { token })).body['state'], 'stopped');

  jobs = await runJobs(api, { TELLTALE_JOBS_DATABASE_CONNECTIONS: '1' });
  for (const other of others) {
    const { state, result } = await finish(token, other);
    assert.equal(state, 'done');
    assert.ok(result?.kind === 'rule-backtest' && before.result?.kind === 'rule-backtest');
    assert.deepEqual([result.told, result.readings], [before.result.told, before.result.readings]);
  }
  const job = await finish(token, { ...stopped, status: 202 });
  assert.deepEqual([job.state, job.result], ['stopped', null]);
});
