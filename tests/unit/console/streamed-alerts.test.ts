import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AlertMessage } from '../../../clients/js/src/index.ts';
import { toActiveCause } from '../../../console/live/causes.ts';
import { isRaiseTimeUnknown, withRaiseTime } from '../../../console/live/raise-time.ts';
import { applyAlertMessages } from '../../../console/live/streamed-alerts.ts';
import { alertSchema } from '../../../contracts/api/alerts.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { createTransition } from '../../support/create-transition.ts';
import { OUTAGE } from '../../support/listed-outage.ts';

const frame = (kind: AlertMessage['kind'], version: number, more = {}): AlertMessage => ({
  ...createTransition(kind, { rule: 'warm', alert: 1, version, atUs: 1e15 }),
  type: 'alert',
  epoch: 'e',
  cursor: '1-0',
  ...more,
});
const nameOf = (): string => 'Freezer';

test('a frame adds, updates or ends an alert, but never takes the list back to an older version', () => {
  const listed = applyAlertMessages([], [frame('updated', 2)], nameOf);
  assert.equal(alertSchema.parse(listed[0]).device?.name, 'Freezer');
  const [updated] = applyAlertMessages(
    listed,
    [frame('updated', 3, { severity: 'Extreme', acknowledged_by: 'ana' })],
    nameOf,
  );
  assert.deepEqual([updated?.severity, updated?.acknowledged?.by], ['Extreme', 'ana']);
  assert.deepEqual(applyAlertMessages(listed, [frame('raised', 1, { severity: 'Minor' })], nameOf), listed);
  assert.deepEqual(applyAlertMessages(listed, [frame('cleared', 3)], nameOf), []);
  // A restored log reuses version numbers.
  assert.deepEqual(applyAlertMessages(listed, [frame('cancelled', 2, { decided_us: 2e15 })], nameOf), []);
});

test('an alert that takes over counts once, also before the end of the old one has arrived', () => {
  const successor = frame('raised', 1, { alert_id: 'next', follows: frame('raised', 1).alert_id });
  assert.deepEqual(
    applyAlertMessages([], [frame('raised', 1), successor], nameOf).map(({ id }) => id),
    ['next'],
  );
});

test('without the API an earthquake still gets its magnitude and countdowns from the stream', () => {
  const origin = { lat: 16.2, lon: -98, depth_m: 0, time_us: 1e15, error_m: 5000 };
  const history = { origins: [{ at_us: 1e15, lat: 16.2, lon: -98, depth_m: 0, time_us: 1e15 }], reached: [] };
  const evidence = {
    rule_version: 1,
    readings: [],
    origin,
    shaking: shakingOfMagnitude(origin, 7),
    warning_history: history,
  };
  const school = { id: 'school', name: 'School', named: true };
  const places = [{ ...school, position: { type: 'Point' as const, coordinates: [-98, 17.2] as [number, number] } }];
  const [alert] = applyAlertMessages([], [frame('raised', 1, { rule_kind: 'quorum', evidence })], nameOf, places);
  const { shaking, places: [place] = [] } = alertSchema.parse(alert);
  assert.deepEqual([shaking?.magnitude, place?.name], [7, 'School']);
  assert.deepEqual(alert?.warning_history, history);
  assert.equal(Math.round((Date.parse(place?.arrives_at ?? '') - 1e12) / 1000), 30);
});

test('an update never counts as the time at which an unlisted alert was raised', () => {
  const raised = withRaiseTime(frame('raised', 1, { decided_us: 1_000_000 }), undefined);
  const update = frame('updated', 2, { decided_us: 9_000_000 });
  const shown = [withRaiseTime(update, raised), withRaiseTime(update, undefined)]
    .flatMap((message) => applyAlertMessages([], [message], nameOf))
    .map((alert) => (isRaiseTimeUnknown(alert) ? 'unknown' : alert.raised_at));
  assert.deepEqual(shown, ['1970-01-01T00:00:01.000Z', 'unknown']);
});

test('the frames of an outage or a recurrence neither add to it nor end it, but a later silence is shown', () => {
  const silence = (id: string, decidedUs: number) =>
    frame('raised', 1, { alert_id: id, rule: 'offline', rule_kind: 'absence', decided_us: decidedUs });
  const [crossing, member] = applyAlertMessages([], [frame('raised', 1), silence('first', 1e15)], nameOf);
  assert.ok(crossing && member);
  const listedAt = new Date(2e12).toISOString();
  const listed = [
    { ...crossing, recurrence: 'r' },
    { ...member, outage: OUTAGE },
  ].map((each) => toActiveCause(each, listedAt));
  const covered = [
    frame('cleared', 2),
    frame('raised', 1, { alert_id: 'next crossing' }),
    silence('second', 1e15),
    { ...silence('first', 3e15), kind: 'cleared', version: 2 } as const,
  ];
  assert.deepEqual(applyAlertMessages(listed, covered, nameOf), listed);
  const others = [silence('later', 3e15), frame('raised', 1, { alert_id: 'worse', severity: 'Extreme' })];
  assert.deepEqual(
    applyAlertMessages(listed, others, nameOf)
      .slice(2)
      .map(({ id }) => id),
    ['later', 'worse'],
  );
});
