import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deviceLinkFor, readPeriod } from '../../../console/app/period-link.ts';
import { layOutLane, lineStartOf } from '../../../console/pages/alerts/timeline/lane-layout.ts';
import { lookAgain, unseenSinceMs } from '../../../console/pages/home/last-look.ts';
import { worstEnded } from '../../../console/pages/home/recap-choice.ts';
import type { BriefIncident, TimelineIncident } from '../../../contracts/api/alert-timeline.ts';
import { HOUR_MS } from '../../../core/time/units.ts';

/** An hour is 100 px. */
const SCALE = { fromMs: 10 * HOUR_MS, toMs: 20 * HOUR_MS, widthPx: 1000 };

const incident = (from: number, to?: number): TimelineIncident => ({
  id: String(from),
  headline: 'Too warm',
  state: to === undefined ? 'active' : 'cleared',
  severity: 'Minor',
  status: 'Actual',
  started_at: new Date(from * HOUR_MS).toISOString(),
  ended_at: to === undefined ? null : new Date(to * HOUR_MS).toISOString(),
});

test('bars are cut off at the period, never cover each other, and stay wide enough to press', () => {
  const incidents = [incident(2, 12), incident(11, 11.01), incident(15)];
  const { bars } = layOutLane({ incidents, crowd: [] }, SCALE, SCALE.toMs);
  assert.deepEqual(
    bars.map(({ row, left, width }) => [row, left, width]),
    [
      [0, 0, 200],
      [1, 100, 18],
      [0, 500, 500],
    ],
  );
});

test('a crowded lane is counted in cells, which show their worst incident', () => {
  const countsOf = (lane: Parameters<typeof layOutLane>[0]) =>
    layOutLane(lane, SCALE, SCALE.toMs).cells.map(({ count, worst }) => [count, worst.severity]);
  const many = Array.from({ length: 20 }, () => incident(10.1, 10.2));
  const severe = { ...incident(10.1, 10.2), severity: 'Severe' } as const;
  assert.deepEqual(countsOf({ incidents: [...many, severe], crowd: [] }), [[21, 'Severe']]);
  const brief: BriefIncident = [19.9 * HOUR_MS, null, 'Minor', 'Actual', true];
  assert.deepEqual(countsOf({ incidents: [incident(19.9)], crowd: [brief, brief] }), [[2, 'Minor']]);
});

test("a device's link carries its period, and an invalid one is ignored", () => {
  const period = { fromMs: 1000, toMs: 2500 };
  const { pathname, searchParams } = new URL(deviceLinkFor('map', period), 'http://localhost');
  assert.deepEqual([pathname, readPeriod(searchParams, 0)], ['/devices/~map', period]);
  const read = (query: string) => readPeriod(new URLSearchParams(query), HOUR_MS);
  assert.deepEqual(read('from=1970-01-01'), { fromMs: 0, toMs: HOUR_MS });
  for (const query of ['', 'from=night', 'from=2020-01-02&to=2020-01-01', 'from=2020-01-01&to=%2B020000-01-01']) {
    assert.equal(read(query), undefined, query);
  }
});

test('Home sums up from last evening at first, and later from the end of the previous visit', () => {
  const at = (day: number, hour: number, minute = 0): number => new Date(2026, 2, day, hour, minute).getTime();
  const first = lookAgain(undefined, at(10, 17));
  const reloaded = lookAgain(first, at(10, 17, 20));
  assert.equal(unseenSinceMs(reloaded, at(10, 17, 40)), at(9, 18));
  assert.equal(unseenSinceMs(reloaded, at(11, 7)), at(10, 17, 20), 'the tab was left open');
  assert.equal(unseenSinceMs(lookAgain(reloaded, at(11, 7)), at(11, 7, 5)), at(10, 17, 20));
});

test("a lane's line starts when its device was added", () => {
  const startOf = (hour: number) => lineStartOf({ added_at: new Date(hour * HOUR_MS).toISOString() }, SCALE);
  assert.deepEqual([startOf(2), startOf(15), startOf(30)], [0, 500, 1000]);
});

test('Home names ended incidents of different devices, and an escalated one before a longer one', () => {
  const tank = { incidents: [incident(10, 15), { ...incident(16, 17), escalated: true } as const, incident(18)] };
  const named = (...lanes: (typeof tank)[]) => worstEnded(lanes, SCALE.toMs).map((each) => each.incident.id);
  assert.deepEqual(named(tank, { incidents: [incident(11, 12)] }), ['16', '11', '10']);
  assert.deepEqual(named(tank), ['16', '10']);
});

test('Home names an incident that a change of limits ended after all others', () => {
  const mistake = { ...incident(10, 15), concern: 'temperature', end_reason: 'limits_changed' } as const;
  const lanes = [{ incidents: [mistake] }, { incidents: [incident(11, 13), incident(16, 17)] }];
  assert.deepEqual(
    worstEnded(lanes, SCALE.toMs).map((each) => each.incident.id),
    ['11', '16', '10'],
  );
});

test('Home names a leak and the heat before a longer, escalated outage', () => {
  const outage = { ...incident(10, 19), concern: 'silence', escalated: true } as const;
  const heat = { ...incident(11, 13), concern: 'temperature' } as const;
  const leak = { ...incident(12, 13), concern: 'hazard' } as const;
  const lanes = [outage, heat, leak].map((each) => ({ incidents: [each] }));
  assert.deepEqual(
    worstEnded(lanes, SCALE.toMs).map((each) => each.incident),
    [leak, heat, outage],
  );
});
