import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { findStoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { measureExcursion } from '../../../control/alerting/excursions/measure-excursion.ts';
import { addVoid } from '../../../control/fleet/voids/change-voids.ts';
import { ExcursionLookup } from '../../../services/notifier/send/excursion-lookup.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { readDevice } from '../../support/projecting.ts';
import { compose as composeForPeople, FOR_PROGRAMS, track } from '../../support/composed-alert.ts';
import { consumptionLimit } from '../../support/consumption-limit.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { differenceRule } from '../../support/formula-alerts.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const NOW_MS = Math.floor(Date.now() / 1000) * 1000;
const agoMs = (seconds: number): number => NOW_MS - seconds * 1000;
const clockOf = (seconds: number): string => `${new Date(agoMs(seconds)).toISOString().slice(11, 19)} UTC`;
/** The wording for programs has the seconds that these tests compare. */
const compose: typeof composeForPeople = (alert, setting) => composeForPeople(alert, { ...setting, ...FOR_PROGRAMS });
const WARM = { id: 'warm', status: 'Actual', scope: { metrics: ['temperature'] }, limit: 8, clear_limit: 7 } as const;
const rule = thresholdRule(WARM);
const range = thresholdRule({
  ...WARM,
  id: 'range',
  scope: { metrics: ['probe'] },
  or_below: { limit: 2, clear_limit: 3 },
});
const burst = consumptionLimit({ above: 500, per: 'day', unit: 'l' });

let stores: WorkerStores;
let region: ObservedRegion;
let storing: AsyncDisposable;

before(async () => {
  stores = await openWorkerStores();
  region = await ObservedRegion.open(stores, [rule, range, burst]);
  await new Registry(stores.database).registerDevices(
    [
      'steady-1',
      'sparse-1',
      'gap-1',
      'cut-1',
      'range-1',
      'late-1',
      'lag-1',
      'tight-1',
      'crate-1',
      'edited',
      'muted',
      'boiler-1',
      'boiler-2',
      'tested-1',
      'tested-2',
      'meter-1',
    ].map((id) => deviceRegistration(id)),
  );
  await region.project();
  storing = await startStoringAlerts(stores);
});
after(async () => {
  await storing[Symbol.asyncDispose]();
  await stores[Symbol.asyncDispose]();
});

async function send(device: string, ...readings: readonly (readonly [agoS: number, value: number])[]): Promise<void> {
  const rows = readings.map(([agoS, value]) => numberReading('temperature', agoMs(agoS) * 1000, value, 'Cel'));
  await region.send({ device, readings: rows });
}

/** The device's alert as the notifier tracks it, and as the database has it. */
async function alertOf(device: string) {
  const transitions = (await readTransitions(stores.redis)).map(({ transition }) => transition);
  const tracked = track(...transitions.filter(({ subject }) => subject === device));
  const find = async () => await findStoredAlert(stores.database, { zones: null }, tracked.id);
  await eventually(async () => assert.equal((await find())?.version, tracked.latest.version));
  const stored = await find();
  assert.ok(stored);
  return { tracked, stored };
}

test('a backlog that arrives after the alert corrects its start, on the page and in messages', async () => {
  await send('north-1', [45, 10]);
  const { tracked, stored } = await alertOf('north-1');
  let excursion = await measureExcursion(stores.database, stored);
  assert.equal(excursion?.started_ms, agoMs(45));

  await send('north-1', [900, 4], [800, 9]);
  excursion = await measureExcursion(stores.database, { ...stored, excursion });
  await send('north-1', [700, 4], [600, 11], [300, 10]);
  excursion = await measureExcursion(stores.database, { ...stored, excursion });
  assert.equal(excursion?.started_ms, agoMs(600));

  const setting = { rule, lookup: new ExcursionLookup(stores.database) };
  const onTime = { ...tracked, raisedMs: tracked.beganMs };
  await eventually(async () => {
    const { began } = (await compose(onTime, setting)).content;
    assert.ok(began.startsWith(clockOf(600)) && !began.includes('earlier'), began);
  });

  await stores.database.query('DELETE FROM readings WHERE time < $1', [new Date(agoMs(400))]);
  assert.equal((await measureExcursion(stores.database, { ...stored, excursion }))?.started_ms, agoMs(600));
});

test('a backlog that arrives after the all-clear corrects the end of the excursion', async () => {
  await send('nowhere-1', [12, 10], [2, 4]);
  const { stored } = await alertOf('nowhere-1');
  await send('nowhere-1', [8, 11], [6, 4], [4, 4]);
  assert.equal((await measureExcursion(stores.database, stored))?.ended_ms, agoMs(6));
});

test('a message judges the end of an alert by the rule that raised it', async () => {
  await send('south-1', [20, 10]);
  await alertOf('south-1');
  const changed = thresholdRule({ ...WARM, version: 2, limit: 12, clear_limit: 11 });
  await new Registry(stores.database).applyRules([changed]);
  await region.project();
  // Within the original limit, but not within its recovery threshold, which the transitions do not have.
  await send('south-1', [10, 7.5]);
  const { tracked } = await alertOf('south-1');
  const setting = { rule: changed, reason: 'resolved', lookup: new ExcursionLookup(stores.database) } as const;
  await eventually(async () =>
    assert.match((await composeForPeople(tracked, setting)).mail.subject, /^Ended by a change of limits/),
  );
});

test('limits that are tightened during an alert decide when its excursion ends', async () => {
  const sendShelf = (atMs: number, value: number) =>
    region.send({ device: 'tight-1', readings: [numberReading('shelf', atMs * 1000, value, 'Cel')] });
  const applyLimits = async (limits: object) => {
    const shelf = thresholdRule({ ...WARM, id: 'shelf', scope: { metrics: ['shelf'] }, ...limits });
    await new Registry(stores.database).applyRules([shelf]);
    await region.project();
  };
  await applyLimits({});
  await sendShelf(agoMs(5), 10);
  await alertOf('tight-1');
  await applyLimits({ version: 2, limit: 6, clear_limit: 5 });
  await sendShelf(agoMs(1), 6.5);
  const recoveredMs = Date.now();
  await sendShelf(recoveredMs, 4);
  const { stored } = await alertOf('tight-1');
  assert.equal((await measureExcursion(stores.database, stored))?.ended_ms, recoveredMs);
});

const live = () => ({ rule, lookup: new ExcursionLookup(stores.database) });

test('the first message after a limit was lowered below the value has the start that the page has', async () => {
  const crate = { ...WARM, id: 'crate', scope: { metrics: ['crate'] } };
  const nowMs = Date.now();
  const reading = (metric: string, agoS: number, value: number) =>
    numberReading(metric, (nowMs - agoS * 1000) * 1000, value, 'Cel');
  await new Registry(stores.database).applyRules([thresholdRule(crate)]);
  await region.project();
  await region.send({
    device: 'crate-1',
    readings: [reading('crate', 9, 5), reading('crate', 6, 7), reading('crate', 3, 7)],
  });
  const lowered = thresholdRule({ ...crate, version: 2, limit: 6, clear_limit: 5 });
  await new Registry(stores.database).applyRules([lowered]);
  await region.project();
  // A timer raises the alert, and any message makes detection look at its timers.
  await eventually(async () => {
    await region.send({ device: 'crate-1', readings: [numberReading('room', Date.now() * 1000, 20, 'Cel')] });
    assert.ok(
      (await readTransitions(stores.redis)).some(({ transition }) => transition.subject === 'crate-1'),
      'no alert',
    );
  });
  const { tracked } = await alertOf('crate-1');
  const crossed = `${new Date(nowMs - 6000).toISOString().slice(11, 19)} UTC`;
  const setting = { rule: lowered, lookup: new ExcursionLookup(stores.database) };
  await eventually(async () =>
    assert.match((await compose(tracked, setting)).content.began, new RegExp(`^${crossed}`)),
  );
  assert.match((await compose(tracked, { rule: lowered })).content.began, /or earlier/);
});

test('a start is exact although detection was late, unless readings are missing before it', async () => {
  await send('steady-1', [27, 5], [22, 5], [17, 5], [12, 14]);
  await send('sparse-1', [27, 5], [26, 5], [25, 5], [12, 14]);
  const [steady, sparse] = [await alertOf('steady-1'), await alertOf('sparse-1')];
  await eventually(async () => assert.doesNotMatch((await compose(steady.tracked, live())).content.began, /earlier/));
  assert.match((await compose(sparse.tracked, live())).content.began, /or earlier/);
});

test('an escalation, and a first message that was held back, give the latest value and the peak so far', async () => {
  await send('steady-1', [7, 16], [2, 12]);
  const { tracked } = await alertOf('steady-1');
  await eventually(async () => {
    const { evidenceText = '' } = (await compose(tracked, { ...live(), reason: 'escalation' })).content;
    assert.match(evidenceText, /^Latest value: 12.* Peak so far: 16.* At .+ measured 14/);
    assert.ok(evidenceText.includes(clockOf(2)), evidenceText);
    for (const reason of ['escalation', 'raised'] as const) {
      const { title, text } = (await composeForPeople(tracked, { ...live(), reason })).content;
      assert.match(`${title}\n${text}`, /^steady-1: temperature 12\b.*\nIt was first above 12 at .+ Peak so far: 16/);
    }
  });
});

test('an escalation about a value that keeps crossing gives the latest value too', async () => {
  const { tracked } = await alertOf('steady-1');
  const group = { kind: 'recurrence', id: 'first', crossings: 3, beganMs: agoMs(600), windowMs: 1_800_000 } as const;
  const { text } = (await composeForPeople(tracked, { ...live(), reason: 'escalation', group })).content;
  assert.match(text, /Crossed 3 times .* Latest value: temperature 12\b/);
});

test('an escalation about a burst pipe gives what has been used by then', async () => {
  const totals = [1000, 1520, 2400, 3600];
  const readings = totals.map((litres, index) => numberReading('water', agoMs(40 - 10 * index) * 1000, litres, 'l'));
  await region.send({ device: 'meter-1', readings });
  const { tracked } = await alertOf('meter-1');
  await eventually(async () => {
    const { title } = (await composeForPeople(tracked, { ...live(), rule: burst, reason: 'escalation' })).content;
    assert.match(title, /meter-1: used 2,600 l in 24 hours/);
  });
});

test('a reminder gives no peak that a reading has passed since the peak was measured', async (t) => {
  const { tracked } = await alertOf('steady-1');
  const setting = { ...live(), reason: 'reminder' } as const;
  const find = setting.lookup.find.bind(setting.lookup);
  t.mock.method(setting.lookup, 'find', async (request: Parameters<typeof find>[0]) => ({
    ...(await find(request)),
    latest: { value: 17, atMs: NOW_MS },
  }));
  const { title, text } = (await composeForPeople(tracked, setting)).content;
  assert.match(title, /temperature 17/);
  assert.doesNotMatch(text, /Peak/);
});

test('a recovery that is first seen after a gap has no exact end', async () => {
  await send('gap-1', [600, 5], [590, 14], [580, 14], [570, 14]);
  await send('gap-1', [1, 14]);
  await send('gap-1', [0, 4]);
  const { tracked, stored } = await alertOf('gap-1');
  assert.equal((await measureExcursion(stores.database, stored))?.ended_after_ms, undefined);
  // As after a restore, which loses the readings since the backup.
  await stores.database.query('DELETE FROM readings WHERE time = $1', [new Date(agoMs(1))]);
  await eventually(async () => {
    const { text } = (await compose(tracked, { ...live(), reason: 'resolved' })).content;
    assert.match(text, /lasted between 20 s and 9 min 50 s/);
    assert.ok(text.includes(`It ended between ${clockOf(570)}`), text);
    const { content } = await composeForPeople(tracked, { ...live(), reason: 'resolved' });
    assert.match(content.text, /high for between 20 s and 10 min.+It ended between \d\d:\d\d UTC/);
  });
});

test('a live start that follows lost readings is the latest possible one', async () => {
  const nowS = Math.ceil((NOW_MS - Date.now()) / 1000);
  await send('cut-1', [320, 5], [310, 5], [300, 5]);
  await send('cut-1', [nowS + 1, 14]);
  const raised = await alertOf('cut-1');
  // A new alert is measured only if its rule can delay it.
  const held = { ...live(), rule: { ...rule, mutes: [{ until: new Date(agoMs(3600)).toISOString() }] } };
  await eventually(async () => assert.match((await compose(raised.tracked, held)).content.began, /or earlier/));
  assert.equal((await measureExcursion(stores.database, raised.stored))?.started_after_ms, agoMs(300));
  await send('cut-1', [nowS, 4]);
  const { tracked } = await alertOf('cut-1');
  await eventually(async () =>
    assert.match(
      (await compose(tracked, { ...live(), reason: 'resolved' })).content.text,
      /or earlier and lasted at least 1 s/,
    ),
  );
});

test('a value that crosses a range ends one alert, without an all-clear, and raises another', async () => {
  for (const [agoS, value] of [
    [3, 1],
    [2, 9],
    [1, 12],
  ] as const)
    await region.send({ device: 'range-1', readings: [numberReading('probe', agoMs(agoS) * 1000, value, 'Cel')] });
  const all = (await readTransitions(stores.redis)).map(({ transition }) => transition);
  const own = all.filter(({ subject }) => subject === 'range-1');
  assert.deepEqual(
    own.map(({ kind }) => kind),
    ['raised', 'cleared', 'raised'],
  );
  assert.equal(own[2]?.evidence.limit, 8);
  assert.notEqual(own[2].alert_id, own[0]?.alert_id);
  const { mail } = await composeForPeople(track(...own.slice(0, 2)), { ...live(), rule: range, reason: 'resolved' });
  assert.match(mail.subject, /^Still out of range/);
  assert.doesNotMatch(mail.text, /back to|resolved/i);
});

test('all-clears have the start of an excursion that is older than its rule, also in a storm', async () => {
  const sendProbe = (atMs: number, value: number) =>
    region.send({ device: 'late-1', readings: [numberReading('cabinet', atMs * 1000, value, 'Cel')] });
  await sendProbe(agoMs(30), 4);
  await sendProbe(agoMs(20), 11);
  const added = thresholdRule({ ...WARM, id: 'added', scope: { metrics: ['cabinet'] } });
  await new Registry(stores.database).applyRules([added]);
  await region.project();
  await sendProbe(Date.now(), 12);
  await sendProbe(Date.now() + 1, 4);
  const { tracked, stored } = await alertOf('late-1');
  assert.equal((await measureExcursion(stores.database, stored))?.started_ms, agoMs(20));
  using _clock = new ManualClock('Date.now', 'performance.now');
  const setting = { ...live(), rule: added, reason: 'resolved' } as const;
  await eventually(async () => {
    const messages = await Promise.all(Array.from({ length: 10 }, () => compose(tracked, setting)));
    for (const { content } of messages) assert.ok(content.began.startsWith(clockOf(20)), content.began);
  });
});

const withoutDatabase = () => new ExcursionLookup({ query: () => Promise.reject(new Error('connection refused')) });

test('with PostgreSQL down, the first message after an edit or a mute has the true start', async () => {
  const mutes = [{ until: new Date(NOW_MS + 3_600_000).toISOString() }];
  for (const [id, before] of [
    ['edited', { duration_s: 3600 }],
    ['muted', { duration_s: 60, mutes }],
  ] as const) {
    const apply = async (fields: object) => {
      const applied = thresholdRule({ ...WARM, id, scope: { metrics: [id] }, ...fields });
      await new Registry(stores.database).applyRules([applied]);
      await region.project();
      return applied;
    };
    const sendAt = (atMs: number, value: number) =>
      region.send({ device: id, readings: [numberReading(id, atMs * 1000, value, 'Cel')], receivedUs: atMs * 1000 });
    await apply(before);
    await sendAt(agoMs(510), 4);
    await sendAt(agoMs(500), 11);
    // The alert is dated at this reading. If that were over 10 s old, a backlog could still move the start.
    await sendAt(Date.now() - 1000, 12);
    const changed = await apply({ version: 2, duration_s: 60 });
    await sendAt(Date.now(), 12);
    const { tracked } = await alertOf(id);
    const { began } = (await compose(tracked, { rule: changed, lookup: withoutDatabase() })).content;
    assert.ok(began.startsWith(clockOf(500)) && !began.includes('earlier'), `${id}: ${began}`);
  }
});

test('with PostgreSQL down, an all-clear has the peak', async () => {
  await send('lag-1', [40, 4], [30, 14.4], [20, 14.6], [10, 13]);
  await send('lag-1', [3, 4]);
  const { tracked } = await alertOf('lag-1');
  const { text } = (await compose(tracked, { rule, lookup: withoutDatabase(), reason: 'resolved' })).content;
  assert.match(text, /Peak: 14\.6(?!.*Other readings)/);
});

test("a formula's reminder gives the current result, and its all-clear the peak", async () => {
  const formula = differenceRule({ id: 'delta', status: 'Actual' });
  await new Registry(stores.database).applyRules([formula]);
  await region.project();
  const sendSupply = (agoS: number, supply: number) => {
    const timeUs = agoMs(agoS) * 1000;
    const readings = [numberReading('supply', timeUs, supply, 'Cel'), numberReading('return', timeUs, 45, 'Cel')];
    return region.send({ device: 'boiler-1', readings, receivedUs: timeUs });
  };
  const textOf = async (reason: 'reminder' | 'resolved', lookup: ExcursionLookup) =>
    (await compose((await alertOf('boiler-1')).tracked, { rule: formula, reason, lookup })).content.evidenceText ?? '';
  await sendSupply(40, 68);
  await sendSupply(30, 95);
  await sendSupply(20, 91);
  await eventually(async () => {
    const text = await textOf('reminder', live().lookup);
    assert.match(
      text,
      /^Latest result, at .+: s - r was 46 K \(supply 91 °C, return 45 °C\)\. At .+ was 23 K, above 20 K/,
    );
    assert.ok(text.includes(clockOf(20)), text);
  });
  assert.match(await textOf('reminder', withoutDatabase()), /^At .+ was 23 K/);
  await sendSupply(10, 60);
  assert.match(await textOf('resolved', withoutDatabase()), /^s - r is 15 K \(.+\)\. Peak: 50 K, above 20 K\.$/);
});

async function deleteReading(device: string, metric: string, agoS: number): Promise<void> {
  const at = new Date(agoMs(agoS)).toISOString();
  valueOf(await addVoid(stores, ADMIN, device, { metric, from: at, to: at, reason: 'Probe test' }));
}

test("a reminder's latest value is not a deleted reading, but the all-clear's peak is", async () => {
  const tray = thresholdRule({ ...WARM, id: 'tray', scope: { metrics: ['tray'] } });
  await new Registry(stores.database).applyRules([tray]);
  await region.project();
  const sendAt = (agoS: number, value: number) => {
    const timeUs = agoMs(agoS) * 1000;
    const readings = [numberReading('tray', timeUs, value, 'Cel')];
    return region.send({ device: 'tested-1', readings, receivedUs: timeUs });
  };
  const messageOf = async (reason: 'reminder' | 'resolved') => {
    await region.project();
    const voided = (await readDevice(stores, 'tested-1'))?.voided;
    return await composeForPeople((await alertOf('tested-1')).tracked, { ...live(), rule: tray, reason, voided });
  };
  await sendAt(500, 4.25);
  await sendAt(400, 10);
  await sendAt(300, 11.5);
  await sendAt(150, 999);
  await eventually(async () => assert.match((await messageOf('reminder')).mail.subject, /999/));
  await deleteReading('tested-1', 'tray', 150);
  assert.match((await messageOf('reminder')).mail.subject, /11\.5/);
  // A normal value from before the alert would contradict it.
  for (const agoS of [300, 400]) await deleteReading('tested-1', 'tray', agoS);
  const { mail, content } = await messageOf('reminder');
  assert.equal(mail.subject, 'Reminder: Strong motion: tested-1, severe');
  assert.match(content.text, /^Since /);
  await sendAt(10, 4);
  await eventually(async () => assert.match((await messageOf('resolved')).content.text, /999/));
});

test('a reading that was deleted before an alert is neither its start nor its peak', async () => {
  const sendAt = (timeMs: number, value: number) =>
    region.send({ device: 'tested-2', readings: [numberReading('oven', timeMs * 1000, value, 'Cel')] });
  await sendAt(agoMs(240), 151);
  await deleteReading('tested-2', 'oven', 240);
  await new Registry(stores.database).applyRules([
    thresholdRule({ ...WARM, id: 'oven', scope: { metrics: ['oven'] } }),
  ]);
  await region.project();
  const realMs = Date.now();
  await sendAt(realMs, 35);
  const excursion = await measureExcursion(stores.database, (await alertOf('tested-2')).stored);
  assert.deepEqual([excursion?.started_ms, excursion?.peak?.value], [realMs, 35]);
});

test("a formula's reminder computes the current result without deleted readings", async () => {
  const formula = differenceRule({ id: 'delta', status: 'Actual' });
  await new Registry(stores.database).applyRules([formula]);
  await region.project();
  for (const [agoS, supply] of [
    [200, 68],
    [160, 91],
    [80, 999],
  ] as const) {
    const timeUs = agoMs(agoS) * 1000;
    const readings = [numberReading('supply', timeUs, supply, 'Cel'), numberReading('return', timeUs, 45, 'Cel')];
    await region.send({ device: 'boiler-2', readings, receivedUs: timeUs });
  }
  const { tracked } = await alertOf('boiler-2');
  const remind = async () => (await compose(tracked, { ...live(), rule: formula, reason: 'reminder' })).content;
  await eventually(async () => assert.match((await remind()).evidenceText ?? '', /^Latest result.+supply 999 °C/));
  await deleteReading('boiler-2', 'supply', 80);
  assert.match((await remind()).evidenceText ?? '', /^Latest result, at .+: s - r was 46 K \(supply 91 °C/);
});
