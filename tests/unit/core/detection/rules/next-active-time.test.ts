import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isRuleScheduledAndUnmuted, type ScheduleAndMutes } from '../../../../../core/detection/rules/active-hours.ts';
import { nextRuleActiveTimeUs } from '../../../../../core/detection/rules/next-active-time.ts';

const us = (time: string): number => Date.parse(time) * 1000;
const EVERY_DAY = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;

function hours(from: string, to: string, timeZone = 'Europe/Budapest'): ScheduleAndMutes {
  return { schedule: { time_zone: timeZone, windows: [{ days: [...EVERY_DAY], from, to }] }, mutes: [] };
}

const cases: readonly { name: string; times: ScheduleAndMutes; from: string; expected: string }[] = [
  {
    name: 'the moment itself in hours',
    times: hours('22:00', '06:00'),
    from: '2026-10-24T21:17:03.5Z',
    expected: '2026-10-24T21:17:03.500Z',
  },
  {
    name: 'the minute in which the window opens',
    times: hours('22:00', '06:00'),
    from: '2026-10-24T19:59:31Z',
    expected: '2026-10-24T20:00:00.000Z',
  },
  {
    name: 'an hour later by UTC once summer time has ended',
    times: hours('22:00', '23:00'),
    from: '2026-10-24T21:30:00Z',
    expected: '2026-10-25T21:00:00.000Z',
  },
  {
    name: 'when the clocks are put forward into a window',
    times: hours('02:30', '04:00'),
    from: '2026-03-29T00:10:00Z',
    expected: '2026-03-29T01:00:00.000Z',
  },
  {
    name: 'a day later when the clocks are put forward over the whole window',
    times: hours('02:10', '02:50'),
    from: '2026-03-29T00:10:00Z',
    expected: '2026-03-30T00:10:00.000Z',
  },
  {
    name: 'the end of mutes that follow each other, and then the hours',
    times: {
      ...hours('22:00', '06:00'),
      mutes: [
        { until: '2026-10-24T21:00:00Z' },
        { from: '2026-10-24T20:59:00Z', until: '2026-10-25T05:30:30Z', devices: ['dev-1'] },
        { until: '2027-10-25T05:30:30Z', devices: ['dev-2'] },
      ],
    },
    from: '2026-10-24T20:10:00Z',
    expected: '2026-10-25T21:00:00.000Z',
  },
];

for (const { name, times, from, expected } of cases) {
  test(`a rule may tell people again: ${name}`, () => {
    const found = nextRuleActiveTimeUs(times, 'dev-1', us(from));
    assert.equal(new Date((found ?? NaN) / 1000).toISOString(), expected);
  });
}

test('closed hours end at the first minute that is in force, wherever and whenever', async () => {
  const time = fc.integer({ min: 0, max: 95 }).map((quarter) => {
    const text = (value: number): string => String(value).padStart(2, '0');
    return `${text(Math.floor(quarter / 4))}:${text((quarter % 4) * 15)}`;
  });
  const zone = fc.constantFrom(
    'Europe/Budapest',
    'Australia/Lord_Howe',
    'Africa/Casablanca',
    'America/Santiago',
    'UTC',
  );
  const changes = fc.constantFrom('2026-03-29', '2026-10-25', '2026-04-05', '2026-10-04', '2026-02-15', '2026-03-22');
  await fc.assert(
    fc.property(
      time,
      time,
      zone,
      changes,
      fc.integer({ min: -600, max: 600 }),
      (from, to, timeZone, day, offsetMin) => {
        fc.pre(from !== to);
        const times = hours(from, to, timeZone);
        const startUs = us(`${day}T00:00:00Z`) + offsetMin * 60e6;
        let minuteUs = startUs;
        while (!isRuleScheduledAndUnmuted(times, 'dev-1', minuteUs)) minuteUs += 60e6;
        assert.equal(nextRuleActiveTimeUs(times, 'dev-1', startUs), minuteUs);
      },
    ),
    { numRuns: 60 },
  );
});

test('a window opens an hour sooner by UTC once summer time has begun', () => {
  assert.equal(
    nextRuleActiveTimeUs(hours('08:00', '17:00'), 'dev-1', us('2026-03-28T20:00Z')),
    us('2026-03-29T06:00Z'),
  );
});

test('each night has its own end, in whichever order they are asked for', () => {
  const times = hours('08:00', '17:00', 'UTC');
  for (const day of ['2026-11-21', '2026-11-22', '2026-11-20']) {
    assert.equal(nextRuleActiveTimeUs(times, 'dev-1', us(`${day}T03:00Z`)), us(`${day}T08:00Z`));
  }
});
