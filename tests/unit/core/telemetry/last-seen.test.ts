import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLastSeenByDevice, serialiseLastSeen } from '../../../../contracts/redis/ingest-counts.ts';
import { SensorHealthMonitor } from '../../../../core/sensor-health/sensor-monitor.ts';
import {
  connectionStatusOf,
  isTooNewToMiss,
  updateLastSeen as meetWith,
  type LastSeen,
  type ReceivedPack,
} from '../../../../core/telemetry/last-seen.ts';
import { IngestDowntime } from '../../../../core/telemetry/downtime.ts';
import { columnsOf } from '../../../support/reading-columns.ts';

const SECOND_US = 1e6;
const START_US = 1_790_000_000 * SECOND_US;

const monitors = new WeakMap<LastSeen, SensorHealthMonitor>();

/** With the interval that detection learns. */
function meet(before: LastSeen | undefined, pack: Omit<ReceivedPack, 'periodUs'>): LastSeen {
  const { receivedUs, newestUs: timeUs } = pack;
  const monitor = (before && monitors.get(before)) ?? new SensorHealthMonitor();
  monitor.observe({ createdUs: receivedUs, receivedUs, readings: columnsOf([{ metric: 'x', timeUs, value: 1 }]) });
  const contact = meetWith(before, { ...pack, periodUs: monitor.intervalUs, isLearning: !monitor.hasShownInterval });
  monitors.set(contact, monitor);
  return contact;
}

/** A pack of a reading every so many seconds, each as old as told when it comes. */
function hearEvery(periodS: number, packs: number, ageS = 0, before?: LastSeen): LastSeen {
  let contact = before;
  const beganUs = (before?.atUs ?? START_US - periodS * SECOND_US) + periodS * SECOND_US;
  for (let pack = 0; pack < packs; pack += 1) {
    const receivedUs = beganUs + pack * periodS * SECOND_US;
    contact = meet(contact, { receivedUs, newestUs: receivedUs - ageS * SECOND_US, readings: 3 });
  }
  assert.ok(contact);
  return contact;
}

const stateAfter = (contact: LastSeen, seconds: number) =>
  connectionStatusOf(contact, contact.atUs + seconds * SECOND_US);

test('a device is online within three of its periods, or five seconds', () => {
  const [fast, slow] = [hearEvery(1, 10), hearEvery(60, 10)];
  assert.deepEqual([stateAfter(fast, 5), stateAfter(fast, 6)], ['online', 'silent']);
  assert.deepEqual([stateAfter(slow, 179), stateAfter(slow, 181)], ['online', 'silent']);
  assert.equal(connectionStatusOf(undefined, START_US), 'silent');
});

test('what sends readings that are over a minute old is late', () => {
  assert.equal(stateAfter(hearEvery(1, 5, 61), 1), 'late');
  assert.equal(stateAfter(hearEvery(1, 5, 59), 1), 'online');
});

test('after days of silence it is silent at once when it stops again', () => {
  const back = hearEvery(86_400, 1, 0, hearEvery(1, 100));
  assert.equal(stateAfter(hearEvery(1, 10, 0, back), 10), 'silent');
});

test('packs that tell of one time leave the period as it is', () => {
  const before = hearEvery(60, 10);
  const same = meet(before, { receivedUs: before.atUs + SECOND_US, newestUs: before.newestUs, readings: 1 });
  assert.deepEqual([same.periodUs, same.atUs], [60 * SECOND_US, before.atUs + SECOND_US]);
});

test('what was kept and comes in a burst leaves the period as it is', () => {
  const before = hearEvery(60, 10);
  let contact = before;
  for (let pack = 1; pack <= 50; pack += 1) {
    const newestUs = before.newestUs + pack * 60 * SECOND_US;
    contact = meet(contact, { receivedUs: before.atUs + 3000 * SECOND_US, newestUs, readings: 1 });
  }
  assert.equal(contact.periodUs, 60 * SECOND_US);
  assert.deepEqual([contact.packs, contact.readings], [60, 80]);
});

test('one longer gap leaves the period as it is, and a second one changes it', () => {
  assert.equal(hearEvery(140, 1, 0, hearEvery(60, 10)).periodUs, 60 * SECOND_US);
  assert.equal(hearEvery(140, 2, 0, hearEvery(60, 10)).periodUs, 140 * SECOND_US);
});

test('a burst of change reports leaves an hourly sensor online, until it has lasted for a day', () => {
  const burst = hearEvery(60, 15, 0, hearEvery(3600, 4));
  assert.deepEqual([stateAfter(burst, 3600), stateAfter(burst, 10_801)], ['online', 'silent']);
  assert.equal(hearEvery(600, 144, 0, hearEvery(3600, 4)).periodUs, 600 * SECOND_US);
});

test('outages of the same length with reports between them are no heartbeat', () => {
  let contact = hearEvery(600, 10);
  for (let night = 0; night < 4; night += 1) contact = hearEvery(600, 10, 0, hearEvery(7200, 1, 0, contact));
  assert.equal(contact.periodUs, 600 * SECOND_US);
});

test('an interval that an operator has set replaces the learned one', () => {
  const contact = hearEvery(1, 10);
  const after = (seconds: number) =>
    connectionStatusOf(contact, contact.atUs + seconds * SECOND_US, { intervalUs: 3600e6 });
  assert.deepEqual([after(10_800), after(10_801)], ['online', 'silent']);
});

test('platform downtime is not silence', () => {
  const contact = hearEvery(10, 10);
  const downtime = new IngestDowntime([[contact.atUs + 5 * SECOND_US, contact.atUs + 605 * SECOND_US]]);
  const after = (seconds: number) => connectionStatusOf(contact, contact.atUs + seconds * SECOND_US, { downtime });
  assert.deepEqual([after(630), after(631)], ['online', 'silent']);
});

test('last seen follows a server clock that is set back', () => {
  const ahead = meet(undefined, { receivedUs: START_US + 3600 * SECOND_US, newestUs: START_US, readings: 1 });
  assert.equal(meet(ahead, { receivedUs: START_US, newestUs: START_US, readings: 1 }).atUs, START_US);
});

test('a device is too new to miss after a burst, and no longer once it has shown its interval', () => {
  const isTooNew = (contact: LastSeen): boolean =>
    isTooNewToMiss(parseLastSeenByDevice({ a: serialiseLastSeen(contact) }).get('a'), contact.atUs + 600e6, {});
  assert.equal(isTooNew(hearEvery(2, 6)), true);
  assert.equal(isTooNew(hearEvery(10, 16)), false);
});
