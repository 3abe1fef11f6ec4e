import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../../control/alerting/rules/visible-rules.ts';
import { muteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { actorWith, ADMIN, refusalOf, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { readTransitions } from '../../support/detecting.ts';
import { FENCE } from '../../support/held.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

let stores: WorkerStores;
before(async () => {
  stores = await openWorkerStores();
  await stores.database.query(
    `INSERT INTO zones (id, name, area, registry_version) VALUES
       ('harbour', 'Harbour', ST_GeomFromText('MULTIPOLYGON(((19 47, 20 47, 20 48, 19 48, 19 47)))', 4326), 1)`,
  );
  await new Registry(stores.database).registerDevices([
    deviceRegistration('near'),
    deviceRegistration('far', { position: { lat: 10, lon: 10 } }),
  ]);
});
after(() => stores[Symbol.asyncDispose]());

const HARBOUR_MASTER = actorWith({ role: 'operator', zones: ['harbour'] });
const ruleFor = (id: string, scope: object) => thresholdRule({ id, scope: { metrics: ['x'], ...scope } });

test('of two who change one rule at once, upon the same version, one is refused and nothing is lost', async () => {
  resultOf(await applyRules(stores, ADMIN, [ruleFor('shared', {})], new Map([['shared', 0]])));
  const seen = new Map([['shared', 1]]);
  const outcomes = await Promise.all(
    [20, 30].map((limit) =>
      applyRules(stores, ADMIN, [thresholdRule({ id: 'shared', scope: { metrics: ['x'] }, limit })], seen),
    ),
  );
  const codes = outcomes.map((outcome) => (outcome.ok ? 'written' : outcome.error.code)).sort();
  assert.deepEqual(codes, ['version-mismatch', 'written']);
  const winner = [20, 30][outcomes.findIndex(({ ok }) => ok)];
  const rule = (await listRules(stores, ADMIN)).find((each) => each.rule === 'shared');
  assert.deepEqual([rule?.version, rule?.definition['limit']], [2, winner]);
  const again = await applyRules(stores, ADMIN, [ruleFor('shared', {})], new Map([['shared', 0]]));
  assert.equal(refusalOf(again).code, 'rule-exists');
});

test('whoever has a zone sees the rules that look at it, and writes those that look at nothing else', async () => {
  const rules = [
    ruleFor('everywhere', {}),
    ruleFor('own-zone', { zones: ['harbour'] }),
    ruleFor('own-device', { devices: ['near'] }),
    ruleFor('foreign-device', { devices: ['far'] }),
    ruleFor('foreign-zone', { zones: ['elsewhere'] }),
  ];
  resultOf(await applyRules(stores, ADMIN, rules));
  const seen = (await listRules(stores, HARBOUR_MASTER)).map(({ rule }) => rule);
  assert.deepEqual(seen, ['everywhere', 'own-device', 'own-zone', 'shared']);
  assert.deepEqual(await listRules(stores, actorWith({ role: 'viewer', zones: [] })), []);
  const mute = async (id: string) => {
    const outcome = await muteRule(stores, HARBOUR_MASTER, id, { for_s: 60 });
    return outcome.ok ? 'done' : outcome.error.code;
  };
  assert.deepEqual(await Promise.all(['own-zone', 'own-device', 'everywhere', 'foreign-device', 'none'].map(mute)), [
    'done',
    'done',
    'forbidden',
    'not-found',
    'not-found',
  ]);
  const wider = await applyRules(stores, HARBOUR_MASTER, [ruleFor('own-zone', {})]);
  assert.equal(refusalOf(wider).code, 'forbidden');
  assert.equal(
    valueOf(await applyRules(stores, HARBOUR_MASTER, [ruleFor('new', { zones: ['harbour'] })])).result.applied[0],
    'new',
  );
});

test('a rule is deleted while no worker runs, and what it has raised is cancelled', async () => {
  const { rule, subject } = transitionRequest('raised', 1).transition;
  resultOf(await applyRules(stores, ADMIN, [ruleFor(rule, {})]));
  const log = new AlertLog(stores.redis);
  await log.append(transitionRequest('raised', 1), FENCE);
  assert.deepEqual([...(await log.readActive())], [`${rule}|${subject}`]);
  assert.deepEqual(resultOf(await deleteRule(stores, ADMIN, rule)), { rule, cancelled: 1 });
  assert.deepEqual([...(await log.readActive())], []);
  assert.equal((await readTransitions(stores.redis)).at(-1)?.transition.end_reason, 'unwatched');
  assert.ok(!(await listRules(stores, ADMIN)).some((each) => each.rule === rule));
});
