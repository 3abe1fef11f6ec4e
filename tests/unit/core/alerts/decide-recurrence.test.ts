import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import { parseAlertState, serialiseAlertState } from '../../../../contracts/redis/alert-state.ts';
import type { AlertState } from '../../../../core/alerts/alert-state.ts';
import type { Evidence } from '../../../../core/alerts/alert.ts';
import { decideDetectedTransition } from '../../../../core/alerts/decide-detected.ts';
import { answerRecurrence } from '../../../../core/alerts/decide-recurrence.ts';
import { transitionRequest } from '../../../../testbed/alerts/alert-requests.ts';

type Changes = Partial<Transition>;

function evidenceOf(value: number, { metric = 'humidity', ...changes }: Partial<Evidence> & { metric?: string } = {}) {
  const reading = { metric, value, time_us: 0 };
  const readings = [{ ...reading, device: 'dev-1' }];
  return { evidence: { rule_version: 1, limit: 70, side: 'above' as const, peak: reading, readings, ...changes } };
}

/** The alerts of one rule and device. Times are seconds. */
class Series {
  state: AlertState | undefined;
  circumstances: { replacedUs?: number; wasHeld?: boolean } = {};
  #previous: Transition | undefined;
  #causes = 0;

  append(kind: Transition['kind'], nowS: number, changes: Changes = {}, isByMaintenance = false): Transition {
    const nowUs = nowS * 1e6;
    const request = transitionRequest(kind, (this.#causes += 1), { at_us: nowUs, ...evidenceOf(71), ...changes });
    const known = { state: this.state, previous: this.#previous, replaced: undefined };
    const { next, transition } =
      decideDetectedTransition({ ...request, isByMaintenance, ...this.circumstances }, known, nowUs) ?? assert.fail();
    this.state = parseAlertState(serialiseAlertState(next.state));
    this.#previous = { ...transition, alert_id: next.alertId, version: next.version, decided_us: nowUs };
    return this.#previous;
  }

  /** A crossing of ten seconds. Returns its raise. */
  cross(nowS: number, changes: Changes = {}): Transition {
    const raise = this.append('raised', nowS, changes);
    this.append('cleared', nowS + 10, changes);
    return raise;
  }

  acknowledge(nowS: number, until?: number): this {
    const before = this.state ?? assert.fail();
    const { state } = answerRecurrence(before.recurrence, {}, { name: 'ana', until }, nowS * 1e6);
    this.state = { ...before, recurrence: state };
    return this;
  }
}

/** Three crossings, of which the last ended at 210 s. */
function flapping(changes: Changes = {}): Series {
  const series = new Series();
  for (const nowS of [0, 100, 200]) series.cross(nowS, changes);
  return series;
}

test('every transition from the second crossing on names the recurrence, and each alert stays its own incident', () => {
  const series = new Series();
  const first = series.cross(5);
  assert.equal(first.recurrence, undefined);
  const second = (['raised', 'updated', 'cleared'] as const).map((kind, step) => series.append(kind, 100 + step));
  for (const each of second) {
    assert.deepEqual(
      [each.recurrence, each.crossing, each.first_crossing_us, each.recurrence_window_s, each.incident, each.follows],
      [first.alert_id, 2, 5e6, 1800, each.alert_id, undefined],
    );
  }
  assert.deepEqual(
    second.map(({ settles_us: us }) => us),
    [undefined, undefined, 1902e6],
  );
});

test('a raise is linked until a window after the clear, by the time of its decision and by the time of its reading', () => {
  assert.equal(flapping().cross(2010).crossing, 4);
  assert.equal(flapping().cross(2011, { at_us: 300e6 }).crossing, undefined);
  assert.equal(flapping().cross(211, { at_us: 7200e6 }).crossing, undefined);
});

test('new hardware does not inherit an acknowledged recurrence, but can begin its own', () => {
  const series = flapping().acknowledge(220);
  series.circumstances = { replacedUs: 250e6 };
  const first = series.cross(300);
  assert.deepEqual([first.crossing, first.incident_acknowledged], [undefined, undefined]);
  assert.equal(series.cross(400).crossing, 2);
});

test('a crossing that has outlasted a mute is a new alarm', () => {
  const series = flapping().acknowledge(220);
  series.circumstances = { wasHeld: true };
  const raise = series.append('raised', 300);
  assert.deepEqual([raise.crossing, raise.incident_acknowledged], [undefined, undefined]);
});

test('an on/off value has a window of a minute, unlike a number with the same limit or a silent device', () => {
  const windowOf = (changes: Changes) => {
    const series = new Series();
    series.cross(0, changes);
    return series.cross(20, changes).recurrence_window_s;
  };
  assert.equal(windowOf(evidenceOf(1, { limit: 0.5 })), 60);
  assert.equal(windowOf(evidenceOf(0.7, { limit: 0.5 })), 1800);
  assert.equal(windowOf(evidenceOf(1, { limit: 0.5, unit: 'Cel' })), 1800);
  assert.equal(windowOf({ rule_kind: 'absence', evidence: { rule_version: 1, readings: [] } }), 1800);
});

test('quorums, Extreme alerts, and alerts after an end that was no recovery are not linked', () => {
  for (const changes of [{ rule_kind: 'quorum' }, { severity: 'Extreme' }] as const)
    assert.equal(flapping(changes).cross(300, changes).crossing, undefined);
  for (const [kind, reason] of [
    ['cancelled', 'unwatched'],
    ['cancelled', 'maintenance'],
    ['cleared', 'limits_changed'],
  ] as const) {
    const series = flapping();
    series.append('raised', 300);
    const end = series.append(kind, 310, { end_reason: reason }, reason === 'maintenance');
    assert.deepEqual([end.crossing, end.settles_us], [4, undefined]);
    assert.equal(series.append('raised', 320, {}, reason === 'maintenance').crossing, undefined);
  }
});

test('another side, metric or status, or a higher severity, begins a new recurrence without the acknowledgement', () => {
  const minor = { severity: 'Minor' } as const;
  for (const other of [
    evidenceOf(1, { side: 'below' }),
    evidenceOf(71, { metric: 'probe' }),
    { status: 'Actual' },
    { severity: 'Severe' },
  ] as const) {
    const series = flapping(minor).acknowledge(220);
    const [first, second] = [300, 400].map((nowS) => series.cross(nowS, { ...minor, ...other }));
    assert.deepEqual([first?.crossing, first?.incident_acknowledged], [undefined, undefined]);
    assert.deepEqual(
      [second?.recurrence, second?.crossing, second?.incident_acknowledged],
      [first?.alert_id, 2, undefined],
    );
  }
});

test('an update is a new alarm only above the highest severity so far', () => {
  const series = flapping({ severity: 'Moderate' }).acknowledge(220);
  series.append('raised', 300, { severity: 'Minor' });
  assert.equal(series.append('updated', 301, { severity: 'Moderate' }).incident_acknowledged?.by, 'ana');
  const worse = series.append('updated', 302);
  assert.deepEqual([worse.crossing, worse.incident_acknowledged], [undefined, undefined]);
  assert.equal(series.append('cleared', 303).crossing, undefined);
  const next = series.cross(400);
  assert.deepEqual([next.recurrence, next.crossing, next.first_crossing_us], [worse.alert_id, 2, 300e6]);
});

test('a crossing that lasts a window loses the acknowledgement, and ends the recurrence', () => {
  const series = flapping().acknowledge(220);
  const raise = series.append('raised', 300);
  assert.deepEqual(raise.incident_acknowledged, { by: 'ana', at_us: 220e6, until_us: 2100e6 });
  assert.equal(raise.acknowledged_by, undefined);
  const clear = series.append('cleared', 2100);
  assert.deepEqual([clear.crossing, clear.incident_acknowledged, clear.settles_us], [4, undefined, undefined]);
  assert.equal(series.cross(2110).crossing, undefined);
});

test('an acknowledgement is passed on from the third crossing, until it expires', () => {
  const early = new Series();
  for (const nowS of [0, 100]) early.cross(nowS);
  assert.equal(early.acknowledge(120).cross(200).incident_acknowledged, undefined);
  const series = flapping().acknowledge(220, 350e6);
  assert.equal(series.cross(300).incident_acknowledged?.until_us, 350e6);
  assert.equal(series.cross(400).incident_acknowledged, undefined);
});
