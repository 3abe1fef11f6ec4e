import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { LocalWeek, scheduleFor } from '../../../../console/pages/channels/week-ranges.ts';
import { notificationRouteSchema } from '../../../../contracts/operations/routes.ts';
import { toNotificationRoutingState } from '../../../../control/system/health/read-routing.ts';
import { DAYS } from '../../../../core/detection/rules/active-hours.ts';
import type { Rule } from '../../../../core/detection/rules/rule.ts';
import { findCoverage } from '../../../../core/health/route-coverage.ts';
import type { Span } from '../../../../core/health/week-minutes.ts';
import { MINUTE_MS } from '../../../../core/time/units.ts';
import { NotificationWorld } from '../../../support/notification-world.ts';

const TIME_ZONES = ['Europe/Rome', 'America/New_York', 'Australia/Lord_Howe', 'Asia/Kathmandu', 'UTC'];
/** An ordinary week, and those in which Rome, New York and Lord Howe (by half an hour) change their clocks. */
const WEEKS = ['2026-07-08', '2026-03-27', '2026-10-23', '2026-03-06', '2026-10-30', '2026-04-02'];
const TIMES = ['00:00', '01:45', '02:30', '07:00', '18:00', '23:59'];
const RULE = { id: 'warm', kind: 'threshold', status: 'Actual', severity: 'Moderate' } as Rule;
const PLACES = [{ zones: [] }];

const windows = fc
  .record({
    days: fc.subarray([...DAYS], { minLength: 1 }),
    from: fc.constantFrom(...TIMES),
    to: fc.constantFrom(...TIMES, '24:00'),
  })
  .filter(({ from, to }) => from !== to);
const routesIn = (timeZones: readonly string[]) =>
  fc.array(
    fc.record({
      min_severity: fc.constantFrom('Minor', 'Severe'),
      schedule: fc.record({
        time_zone: fc.constantFrom(...timeZones),
        windows: fc.array(windows, { minLength: 1, maxLength: 2 }),
      }),
    }),
    { minLength: 1, maxLength: 3 },
  );

function coverageOf(routes: readonly object[], { period }: LocalWeek) {
  const channel = { id: 'phone', name: '', kind: 'webhook', version: 1, disabled: false, zones: null, settings: {} };
  const channels = [{ ...channel, failing_since: null, failure: null }];
  const routing = {
    ...toNotificationRoutingState({ routes: [], channels, accounts: [], stoppedMails: [] }),
    routes: routes.map((fields, index) => ({
      id: String(index),
      route: { ...notificationRouteSchema.parse({ ...fields, channels: ['phone'] }), all_clear: true },
      reach: null,
      disabled: false,
    })),
  };
  const span = { fromMs: Date.parse(period.from), toMs: Date.parse(period.to) };
  return { span, ...findCoverage({ routing, zones: [], rules: [RULE], placesOf: () => PLACES }, span) };
}

/** Raises an alert in the notifier's own dispatcher. */
function isSentAtOnce(routes: readonly object[], atMs: number, severity: 'Moderate' | 'Severe'): boolean {
  const world = new NotificationWorld(new Date(atMs).toISOString());
  for (const [index, fields] of routes.entries()) world.setRoute(String(index), { ...fields, channels: ['phone'] });
  world.report(severity, 'dev-1', { status: 'Actual' });
  world.advance(5);
  return world.attempts.length > 0;
}

const contains = (spans: readonly Span[], atMs: number): boolean =>
  spans.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);

test('the strip marks exactly the minutes in which the notifier tells nobody, across midnight and summer time', async () => {
  const property = fc.property(routesIn(TIME_ZONES), fc.constantFrom(...WEEKS), (routes, day) => {
    const { span, nobody, partly } = coverageOf(routes, new LocalWeek(Date.parse(day), 'America/New_York'));
    const edges = [span, ...nobody, ...partly].flatMap(({ fromMs, toMs }) => [
      fromMs - MINUTE_MS,
      fromMs,
      toMs - MINUTE_MS,
      toMs,
    ]);
    for (const atMs of new Set(edges.filter((each) => contains([span], each)))) {
      const sent = [isSentAtOnce(routes, atMs, 'Severe'), isSentAtOnce(routes, atMs, 'Moderate')];
      const marked = [!contains(nobody, atMs), !contains([...nobody, ...partly], atMs)];
      assert.deepEqual(marked, sent, new Date(atMs).toISOString());
    }
  });
  await fc.assert(property, { numRuns: 15, seed: 1 });
});

test('a route for the uncovered hours leaves none', async () => {
  const week = new LocalWeek(Date.parse('2026-07-08'), 'Europe/Rome');
  const property = fc.property(routesIn(['Europe/Rome']), (routes) => {
    const { nobody } = coverageOf(routes, week);
    fc.pre(nobody.length > 0);
    const gaps = nobody.map(({ fromMs, toMs }) => ({ from: week.minuteAt(fromMs), to: week.minuteAt(toMs) }));
    const covered = coverageOf([{ schedule: scheduleFor(gaps, week.timeZone) }, ...routes], week);
    assert.deepEqual([covered.routes.get('0'), covered.nobody], [nobody, []]);
  });
  await fc.assert(property, { numRuns: 30, seed: 1 });
});
