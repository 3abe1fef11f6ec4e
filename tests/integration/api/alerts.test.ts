import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { alertDetailsSchema, alertSchema, alertsSchema, type Alert } from '../../../contracts/api/alerts.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { AlertLog, type TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { quorumRule } from '../../support/associating.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

let api: RunningApi;
let storing: AsyncDisposable;
let log: AlertLog;
let registry: Registry;
/** By what each may do and see. */
let viewer: string;
let operator: string;
let elsewhere: string;
before(async () => {
  api = await openApi();
  const { database, redis } = api.stores;
  for (const [id, west] of [
    ['budapest', 19],
    ['elsewhere', 40],
  ] as const) {
    const square = `MULTIPOLYGON(((${west} 47, ${west + 1} 47, ${west + 1} 48, ${west} 48, ${west} 47)))`;
    await database.query(
      `INSERT INTO zones (id, name, area, registry_version) VALUES ($1, upper($1), ST_GeomFromText($2, 4326), 1)`,
      [id, square],
    );
  }
  registry = new Registry(database);
  await registry.registerDevices([
    ...['dev-1', 'dev-2', 'dev-3'].map((id) => deviceRegistration(id)),
    deviceRegistration('far-1', { position: { lat: 47.5, lon: 40.5 } }),
  ]);
  await registry.applyRules([thresholdRule(), thresholdRule({ id: 'shaken', emits: 'trigger' }), quorumRule()]);
  storing = await startStoringAlerts(api.stores);
  log = new AlertLog(redis);
  viewer = await api.signInAs({ handle: 'vi', zones: ['budapest'] });
  operator = await api.signInAs({ handle: 'ana', role: 'operator', zones: ['budapest'] });
  elsewhere = await api.signInAs({ handle: 'otto', role: 'operator', zones: ['elsewhere'] });
});
after(async () => {
  await storing[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

let cause = 0;
async function tell(
  kind: Transition['kind'],
  changes: Partial<TransitionRequest['transition']> = {},
): Promise<Transition> {
  cause += 1;
  const transition = await log.append(transitionRequest(kind, cause, changes), FENCE);
  assert.ok(transition);
  return transition;
}

const reading = (device: string, timeUs: number, value: number) => ({ device, metric: 'x', time_us: timeUs, value });
const BEGAN_US = 1_795_250_000_000_000;

/** Three votes, one of a device elsewhere. */
const quorum: Partial<TransitionRequest['transition']> = {
  rule: 'shaken-city',
  rule_kind: 'quorum',
  headline: 'Several devices shake',
  evidence: {
    rule_version: 1,
    limit: 3,
    measure: 3,
    fraction: 0.75,
    unit: 'm/s2',
    readings: [
      reading('dev-1', BEGAN_US, 11),
      reading('dev-2', BEGAN_US + 1_000_000, 12),
      reading('far-1', BEGAN_US + 2_500_000, 40),
    ],
  },
};

const list = async (query: string, token = viewer): Promise<readonly Alert[]> => {
  const answer = await api.ask('GET', `/v1/alerts?${query}`, { token });
  assert.equal(answer.status, 200, JSON.stringify(answer.body));
  return alertsSchema.parse(answer.body).items;
};

test('an alert is in the list as soon as somebody can have heard of it', async () => {
  const { alert_id: id } = await tell('raised', { subject: 'dev-2' });
  const [alert] = await list('limit=1');
  assert.equal(alert?.id, id);
  assert.deepEqual(alert.device, { id: 'dev-2', name: 'dev-2' });
  assert.deepEqual(alert.zones, [{ id: 'budapest', name: 'BUDAPEST' }]);
  assert.deepEqual(alert.rule, { id: 'strong-motion', kind: 'threshold', version: 1 });
  assert.deepEqual(alert.strongest, { device: { id: 'dev-1', name: 'dev-1' }, value: 10.5, unit: null });
  assert.deepEqual([alert.acknowledged, alert.agreement, alert.wave, alert.state], [null, null, null, 'active']);
  assert.deepEqual(await list('', elsewhere), []);
});

test('a list is told page by page, and filtered by all that it names', async () => {
  const raised: string[] = [];
  for (const subject of ['dev-1', 'dev-3']) {
    raised.unshift((await tell('raised', { subject, rule: 'pages', severity: 'Minor' })).alert_id);
  }
  await tell('cleared', { subject: 'dev-1', rule: 'pages', severity: 'Minor' });
  const first = await api.ask('GET', '/v1/alerts?rule=pages&limit=1', { token: viewer });
  const rest = await api.ask('GET', `/v1/alerts?rule=pages&after=${String(first.body['next'])}`, { token: viewer });
  const pages = [first, rest].map(({ body }) => alertsSchema.parse(body));
  assert.deepEqual(
    pages.flatMap(({ items }) => items.map(({ id }) => id)),
    raised,
  );
  assert.equal(pages[1]?.next, null);
  const find = async (query: string) => (await list(`rule=pages&${query}`)).map(({ id }) => raised.indexOf(id));
  assert.deepEqual(await find('state=active'), [0]);
  assert.deepEqual(await find('state=cleared&severity=Minor&severity=Severe&status=Test&zone=budapest'), [1]);
  assert.deepEqual(await find('severity=Severe'), []);
  assert.deepEqual(await find('device=dev-3'), [0]);
  assert.deepEqual(await find('acknowledged=true'), []);
  assert.deepEqual(await find('from=2030-01-01T00:00:00Z'), []);
  assert.deepEqual(await find('to=2030-01-01T00:00:00%2B01:00'), [0, 1]);
});

test('a text finds alerts by what they are called, by device, by the town next to it and by what they were', async () => {
  await registry.applyRules([thresholdRule({ id: 'found' })]);
  const near: Partial<TransitionRequest['transition']> = { position: { lat: 46.25, lon: 20.15 } };
  const [first, second] = [
    await tell('raised', { subject: 'dev-1', rule: 'found', headline: 'Strong Motion', ...near }),
    await tell('raised', { subject: 'dev-3', rule: 'found', headline: 'Weak motion' }),
  ].map(({ alert_id: id }) => id);
  const explained = await api.ask('PUT', `/v1/alerts/${second}/cause`, {
    token: operator,
    body: { text: 'Fireworks' },
  });
  assert.deepEqual((explained.body as unknown as Alert).cause?.by, 'ana');
  const find = async (text: string, token = viewer) =>
    (await list(`rule=found&text=${encodeURIComponent(text)}`, token)).map(({ id }) => id);
  assert.deepEqual(await find('strong m'), [first]);
  assert.deepEqual(await find('DEV-3'), [second]);
  assert.deepEqual(await find('szeged'), [first]);
  assert.deepEqual(await find('firework'), [second]);
  assert.deepEqual(await find('%'), []);
  assert.deepEqual(await find('motion', elsewhere), []);
  const days = await api.ask('GET', '/v1/alerts/days?rule=found&text=motion', { token: viewer });
  assert.deepEqual(days.body, { items: [{ day: '2026-11-21', alerts: { Severe: 2 } }] });
});

test('a quorum explains itself, and says of devices outside of one’s zones nothing but that they were there', async () => {
  const { alert_id: id } = await tell('raised', { ...quorum, subject: 'quake-1' });
  const answer = await api.ask('GET', `/v1/alerts/${id}`, { token: viewer });
  const alert = alertDetailsSchema.parse(answer.body);
  assert.deepEqual(alert.agreement, { votes: 3, needed: 3, listening: 4, within_m: 20_000, took_s: 3 });
  assert.deepEqual(alert.strongest, { device: { id: 'dev-2', name: 'dev-2' }, value: 12, unit: 'm/s2' });
  assert.deepEqual(
    alert.witnesses.map(({ id: device, vote }) => [device, vote?.order]),
    [
      ['dev-1', 1],
      ['dev-2', 2],
      [null, 3],
    ],
  );
  assert.deepEqual(
    alert.witnesses.map(({ position, distance_m: distanceM }) => position !== null && distanceM !== null),
    [true, true, false],
    'a map shows votes before their evidence is kept',
  );
  assert.ok(!JSON.stringify(answer.body).includes('far-1'));
  assert.deepEqual(
    alert.transitions.map(({ kind, actor }) => [kind, actor]),
    [['raised', { kind: 'detection' }]],
  );
});

test('who takes an alert on is told to all, holds as long as was said, and can give it back', async () => {
  const { alert_id: id } = await tell('raised', { subject: 'dev-1', rule: 'taken' });
  const path = `/v1/alerts/${id}/acknowledgement`;
  const until = new Date(Date.now() + 3_600_000).toISOString();
  const taken = await api.ask('PUT', path, { token: operator, body: { until, note: 'On my way.' } });
  assert.equal(taken.status, 200, JSON.stringify(taken.body));
  const { acknowledged, version } = taken.body as unknown as Alert;
  assert.deepEqual([acknowledged?.by, acknowledged?.until, version], ['ana', until, 2]);
  assert.deepEqual(
    (await list('rule=taken&acknowledged=true')).map((alert) => alert.id),
    [id],
  );
  const told = (await readTransitions(api.stores.redis)).at(-1)?.transition;
  assert.deepEqual([told?.acknowledged_by, told?.acknowledged_until_us], ['ana', Date.parse(until) * 1000]);
  await api.stores.database.query(
    `UPDATE alerts SET acknowledged_until = acknowledged_until - interval '1 hour' WHERE id = $1`,
    [id],
  );
  await eventually(async () => {
    assert.deepEqual(
      (await list('rule=taken&acknowledged=false')).map((alert) => alert.id),
      [id],
    );
  });
  assert.equal((await api.ask('PUT', path, { token: operator, body: {} })).status, 200);
  const other = await api.signInAs({ handle: 'bo', role: 'operator' });
  assert.equal((await api.ask('DELETE', path, { token: other })).status, 403);
  const back = await api.ask('DELETE', path, { token: operator });
  assert.equal((back.body as unknown as Alert).acknowledged, null);
  const { body } = await api.ask('GET', `/v1/alerts/${id}`, { token: viewer });
  assert.deepEqual(
    alertDetailsSchema
      .parse(body)
      .transitions.map(({ kind, actor, note, acknowledges }) => [
        ...[kind, actor.kind === 'operator' ? actor.handle : '', note, acknowledges],
      ]),
    [
      ['raised', '', null, false],
      ['updated', 'ana', 'On my way.', true],
      ['updated', 'ana', null, true],
      ['updated', 'ana', null, false],
    ],
  );
});

test('what a program does to an alert is written down as done by its token', async () => {
  const { alert_id: id } = await tell('raised', { subject: 'dev-1', rule: 'by-program' });
  const made = await api.ask('POST', '/v1/tokens', { token: operator, body: { name: 'siren', scopes: ['operate'] } });
  const { secret, token } = made.body as { secret: string; token: { id: string } };
  const taken = await api.ask('PUT', `/v1/alerts/${id}/acknowledgement`, { token: secret, body: {} });
  assert.equal((taken.body as unknown as Alert).acknowledged?.by, `token:${token.id}`);
  const { rows } = await api.stores.database.query('SELECT actor FROM audit_entries WHERE subject = $1', [
    `alert:${id}`,
  ]);
  assert.deepEqual(rows, [{ actor: `token:${token.id}` }]);

  await api.ask('POST', `/v1/alerts/${id}/comments`, { token: secret, body: { text: 'Siren started.' } });
  await api.ask('PUT', `/v1/alerts/${id}/cause`, { token: secret, body: { text: 'lorry' } });
  const alert = alertDetailsSchema.parse((await api.ask('GET', `/v1/alerts/${id}`, { token: operator })).body);
  const actor = alert.transitions.at(-1)?.actor;
  assert.deepEqual(
    [alert.acknowledged, alert.cause, alert.comments[0], actor?.kind === 'operator' ? actor : undefined].map(
      (each) => each?.token_name,
    ),
    ['siren', 'siren', 'siren', 'siren'],
  );
});

test('a cancelled alert says why, and nobody does anything to it any more but comment', async () => {
  const { alert_id: id } = await tell('raised', { subject: 'dev-1', rule: 'lorry' });
  const path = `/v1/alerts/${id}/cancellation`;
  const late = await api.ask('POST', path, {
    token: operator,
    body: { reason: 'A lorry.' },
    headers: { 'if-match': '"7"' },
  });
  assert.deepEqual([late.status, late.body['code']], [412, 'version-mismatch']);
  const cancelled = await api.ask('POST', path, { token: operator, body: { reason: 'A lorry.' } });
  assert.equal((cancelled.body as unknown as Alert).state, 'cancelled');
  assert.equal(
    (await api.ask('POST', path, { token: operator, body: { reason: 'A lorry.' } })).body['code'],
    'alert-over',
  );
  const text = '=2+5 <b>¿fue un camión?</b>';
  const comment = await api.ask('POST', `/v1/alerts/${id}/comments`, { token: operator, body: { text } });
  assert.deepEqual([comment.status, comment.body['by'], comment.body['text']], [201, 'ana', text]);
  const { body, headers } = await api.ask('GET', `/v1/alerts/${id}`, { token: viewer });
  const alert = alertDetailsSchema.parse(body);
  assert.deepEqual(alert.comments, [comment.body]);
  assert.equal(alert.transitions.at(-1)?.note, 'A lorry.');
  assert.match(headers.get('etag') ?? '', /^"2\./);
  const { rows } = await api.stores.database.query(
    `SELECT action, actor FROM audit_entries WHERE subject = $1 ORDER BY seq`,
    [`alert:${id}`],
  );
  assert.deepEqual(rows, [
    { action: 'alert.cancel', actor: 'operator:ana' },
    { action: 'alert.comment', actor: 'operator:ana' },
  ]);
});

test('an earthquake that only warns a zone is readable there in the public view, and grants no rights', async () => {
  const warnedZones = ['budapest', 'elsewhere'].map((zone) => ({ zone, intensity: 4 }));
  const epicentre = { lat: 47.512345, lon: 19.054321 };
  const shaking = shakingOfMagnitude(epicentre, 7);
  const earthquake = { ...quorum, subject: 'warning', rule: 'warns', zones: ['budapest'], position: epicentre };
  const evidence = { ...quorum.evidence!, origin: { ...epicentre, depth_m: 1, time_us: BEGAN_US, error_m: 1 } };
  const { alert_id: id } = await tell('raised', { ...earthquake, evidence: { ...evidence, shaking } });
  const path = `/v1/alerts/${id}`;
  assert.equal((await api.ask('GET', path, { token: elsewhere })).status, 404);
  await tell('updated', {
    ...earthquake,
    evidence: { ...evidence, shaking: { ...shaking, warned_zones: warnedZones } },
  });
  await api.ask('PUT', `${path}/acknowledgement`, { token: operator, body: { note: 'Secret' } });
  await api.ask('PUT', `${path}/cause`, { token: operator, body: { text: 'Secret' } });
  await api.ask('POST', `${path}/comments`, { token: operator, body: { text: 'Secret' } });

  const own = alertDetailsSchema.parse((await api.ask('GET', path, { token: viewer })).body);
  assert.deepEqual([own.acknowledged?.by, own.warned_only], ['ana', undefined]);
  assert.deepEqual(own.transitions.at(-1)?.evidence.shaking, { ...shaking, warned_zones: [warnedZones[0]] });

  const details = alertDetailsSchema.parse((await api.ask('GET', path, { token: elsewhere })).body);
  const listed = await list('rule=warns', elsewhere);
  assert.deepEqual([details.warned_only, details.shaking?.magnitude, listed[0]?.warned_only], [true, 7, true]);
  const cap = await api.ask('GET', `${path}/cap`, { token: elsewhere });
  assert.equal(cap.status, 200);
  assert.doesNotMatch(JSON.stringify([details, listed, cap]), /dev-\d|far-1|"ana"|Secret|"budapest"|47\.5123/);
  for (const probe of ['text=Secret', 'acknowledged=true', 'zone=budapest', 'device=dev-1']) {
    assert.deepEqual(await list(`rule=warns&${probe}`, elsewhere), [], probe);
  }
  for (const [method, suffix, body] of [
    ['PUT', 'acknowledgement', {}],
    ['POST', 'cancellation', { reason: 'No' }],
    ['POST', 'comments', { text: 'Hello' }],
    ['PUT', 'cause', { text: 'Hello' }],
  ] as const) {
    const reply = await api.ask(method, `${path}/${suffix}`, { token: elsewhere, body });
    assert.equal(reply.status, 403, suffix);
    assert.match(String(reply.body['detail']), /only warns your zones/);
  }
  assert.equal((await api.ask('GET', `${path}/waveforms`, { token: elsewhere })).status, 404);
});

test('acknowledging any alert of a recurrence replies with its newest crossing', async () => {
  const humid = { rule: 'humid', subject: 'dev-2' };
  const crossings: string[] = [];
  for (let count = 0; count < 3; count += 1) {
    crossings.push((await tell('raised', humid)).alert_id);
    await tell('cleared', humid);
  }
  const answer = async (method: 'PUT' | 'DELETE') => {
    const options = { token: operator, ...(method === 'PUT' && { body: {} }) };
    const { body } = await api.ask(method, `/v1/alerts/${crossings[0]}/acknowledgement`, options);
    const alert = alertSchema.parse(body);
    return [alert.id, alert.state, alert.acknowledged?.by, alert.incident_acknowledged?.by];
  };
  assert.deepEqual(await answer('PUT'), [crossings[2], 'cleared', undefined, 'ana']);
  assert.deepEqual(await answer('DELETE'), [crossings[2], 'cleared', undefined, undefined]);
  const { alert_id: fourth } = await tell('raised', humid);
  assert.deepEqual(await answer('PUT'), [fourth, 'active', 'ana', 'ana']);
  assert.deepEqual(await answer('DELETE'), [fourth, 'active', undefined, undefined]);
});
