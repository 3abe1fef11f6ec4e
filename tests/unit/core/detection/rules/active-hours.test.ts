import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isRuleScheduledAndUnmuted,
  muteWindowSchema,
  weeklyScheduleSchema,
} from '../../../../../core/detection/rules/active-hours.ts';

const NIGHTS = weeklyScheduleSchema.parse({
  time_zone: 'Europe/Budapest',
  windows: [{ days: ['fri', 'sat'], from: '22:00', to: '06:30' }],
});
const ALL_DAY = weeklyScheduleSchema.parse({
  time_zone: 'UTC',
  windows: [{ days: ['sun'], from: '00:00', to: '24:00' }],
});

for (const [schedule, time, expected] of [
  [NIGHTS, '2026-11-20T21:59:59+01:00', false],
  [NIGHTS, '2026-11-20T22:00:00+01:00', true],
  [NIGHTS, '2026-11-21T06:29:59+01:00', true],
  [NIGHTS, '2026-11-21T06:30:00+01:00', false],
  // Sunday morning is the end of the window of Saturday; Friday morning is no window's.
  [NIGHTS, '2026-11-22T06:00:00+01:00', true],
  [NIGHTS, '2026-11-20T06:00:00+01:00', false],
  // The night of 2026-10-25 has 02:30 twice, that of 2026-03-29 not at all.
  [NIGHTS, '2026-10-25T02:30:00+02:00', true],
  [NIGHTS, '2026-10-25T02:30:00+01:00', true],
  [NIGHTS, '2026-10-25T06:30:00+01:00', false],
  [NIGHTS, '2026-03-29T06:29:00+02:00', true],
  [NIGHTS, '2026-03-29T06:30:00+02:00', false],
  [ALL_DAY, '2026-11-22T00:00:00Z', true],
  [ALL_DAY, '2026-11-22T23:59:59.999Z', true],
  [ALL_DAY, '2026-11-23T00:00:00Z', false],
] as const) {
  test(`a schedule of ${schedule.time_zone} ${expected ? 'holds' : 'does not hold'} at ${time}`, () => {
    assert.equal(isRuleScheduledAndUnmuted({ schedule, mutes: [] }, 'dev-1', Date.parse(time) * 1000), expected);
  });
}

test('a mute begins and ends to the microsecond, of the devices that it names', () => {
  const mutes = [
    muteWindowSchema.parse({ from: '2026-11-22T10:00:00Z', until: '2026-11-22T11:00:00Z', devices: ['dev-1'] }),
  ];
  const from = Date.parse('2026-11-22T10:00:00Z') * 1000;
  const told = (device: string | undefined, timeUs: number): boolean =>
    isRuleScheduledAndUnmuted({ mutes }, device, timeUs);
  assert.ok(told('dev-1', from - 1));
  assert.ok(!told('dev-1', from));
  assert.ok(!told('dev-1', from + 3_599_999_999));
  assert.ok(told('dev-1', from + 3_600_000_000));
  assert.ok(told('dev-2', from));
  assert.ok(told(undefined, from), 'what is of no device is muted by a mute of all alone');
});

for (const [name, input] of [
  [
    'a time zone that is none',
    { time_zone: 'Europe/Atlantis', windows: [{ days: ['fri'], from: '00:00', to: '01:00' }] },
  ],
  ['no window', { time_zone: 'UTC', windows: [] }],
  ['a time that no clock shows', { time_zone: 'UTC', windows: [{ days: ['fri'], from: '24:30', to: '01:00' }] }],
  ['a window of no length', { time_zone: 'UTC', windows: [{ days: ['fri'], from: '01:00', to: '01:00' }] }],
] as const) {
  test(`${name} is no schedule`, () => assert.ok(!weeklyScheduleSchema.safeParse(input).success));
}

test('a mute that ends before it begins, or at a time of no zone, is none', () => {
  assert.ok(!muteWindowSchema.safeParse({ from: '2026-11-22T10:00:00Z', until: '2026-11-22T09:00:00Z' }).success);
  assert.ok(!muteWindowSchema.safeParse({ until: '2026-11-22T09:00:00' }).success);
});

test('each window of a schedule holds, until the minute at which it ends', () => {
  const windows = [
    { days: ['sun'], from: '08:00', to: '12:00' },
    { days: ['sun'], from: '13:00', to: '17:00' },
  ];
  const times = { schedule: weeklyScheduleSchema.parse({ time_zone: 'UTC', windows }), mutes: [] };
  const holds = (time: string) => isRuleScheduledAndUnmuted(times, 'dev-1', Date.parse(`2026-11-22T${time}Z`) * 1000);
  assert.deepEqual(['11:59', '12:00', '13:00', '18:00'].map(holds), [true, false, true, false]);
});

test('a window is refused that begins at 24:00, or at more than a time of day', () => {
  for (const from of ['24:00', '107:30', '07:30 pm', '124:00', '24:00:00']) {
    const { error } = weeklyScheduleSchema.safeParse({
      time_zone: 'UTC',
      windows: [{ days: ['sun'], from, to: '12:00' }],
    });
    assert.deepEqual(error?.issues[0]?.path, ['windows', 0, 'from'], from);
  }
});

test('a mute may name several devices, and has to last some time', () => {
  const until = '2026-11-22T11:00:00Z';
  assert.ok(muteWindowSchema.safeParse({ until, devices: ['dev-1', 'dev-2'] }).success);
  assert.deepEqual(muteWindowSchema.safeParse({ from: until, until }).error?.issues[0]?.path, ['until']);
});
