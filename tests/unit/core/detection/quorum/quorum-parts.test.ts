import assert from 'node:assert/strict';
import { test } from 'node:test';
import { updatePresence, type DevicePresence } from '../../../../../core/detection/quorum/presence.ts';
import {
  expireFalseTriggers,
  isQuarantined,
  withoutNewestFalseTrigger,
  withFalseTrigger,
  type FalseTriggerTimesByDevice,
} from '../../../../../core/detection/quorum/quarantine.ts';
import {
  phaseResidualsS,
  buildQuorumTransition,
  severityOfPeaks,
  arrivalToleranceS,
} from '../../../../../core/detection/quorum/quorum-event.ts';
import {
  triggerMessageKindOf,
  triggerFromTransition as voteOf,
} from '../../../../../core/detection/quorum/trigger-messages.ts';
import { sortedByOnset, independentVoters } from '../../../../../core/detection/quorum/trigger.ts';
import { triggeredFraction } from '../../../../../core/detection/quorum/triggered-fraction.ts';
import { triggerRetentionS, coincidenceWindowS } from '../../../../../core/detection/quorum/window.ts';
import { networkOf, quakeRule, START_US, triggerOf, type TestDevice } from '../../../../support/wave-triggers.ts';

const device = (name: string, lon = 19, changes: Partial<TestDevice> = {}): TestDevice => ({
  device: name,
  site: null,
  owner: null,
  position: { lat: 0, lon },
  ...changes,
});

test('a device has one more false trigger than it may have before it is in quarantine, and only those of the last time count', () => {
  const rule = { triggers: 2, within_s: 10 };
  let known: FalseTriggerTimesByDevice = {};
  const isOut: boolean[] = [];
  for (const timeS of [0, 1, 2, 3]) {
    known = withFalseTrigger(rule, known, 'constructor', timeS * 1e6);
    isOut.push(isQuarantined(rule, known, 'constructor', timeS * 1e6));
  }
  assert.deepEqual(isOut, [false, false, true, true]);
  assert.deepEqual(known, { constructor: [1e6, 2e6, 3e6] });
  assert.equal(isQuarantined(rule, known, 'constructor', 11e6), true);
  assert.equal(isQuarantined(rule, known, 'constructor', 11e6 + 1), false);
  assert.equal(
    isQuarantined(rule, known, 'constructor', 3e6 - 1),
    false,
    'the last one lies ahead of a clock that was set back',
  );
  assert.equal(isQuarantined(rule, {}, 'constructor', 0), false);
});

test('what became part of an alert was not false, and devices are forgotten with their last trigger', () => {
  const known = { a: [1e6, 2e6], b: [1e6] };
  assert.deepEqual(withoutNewestFalseTrigger(known, new Set(['a'])), { a: [1e6], b: [1e6] });
  const rule = { triggers: 2, within_s: 10 };
  assert.equal(expireFalseTriggers(rule, known, 11e6), known);
  assert.deepEqual(expireFalseTriggers(rule, known, 11e6 + 1), { a: [1e6, 2e6] });
  assert.deepEqual(expireFalseTriggers(rule, known, 12e6 + 1), {});
});

test('the time between two packs is a mean in which a new gap counts an eighth', () => {
  const placed = device('a');
  let heard: DevicePresence | undefined;
  const periods = [0, 8, 8, 24, 20].map((untilS, index) => {
    heard = updatePresence(heard, placed, untilS * 1e6, index);
    return heard.periodUs;
  });
  assert.deepEqual(periods, [undefined, 8e6, 8e6, 9e6, 9e6]);
  assert.deepEqual(heard, { ...placed, untilUs: 24e6, atUs: 4, periodUs: 9e6 });
  assert.equal(updatePresence(heard, placed, 0, 1).atUs, 4);
});

test('the earliest of a site and of an owner has the vote; devices without either have one each', () => {
  const vote = (name: string, onsetUs: number, changes: Partial<TestDevice> = {}) =>
    triggerOf(device(name, 19, changes), onsetUs);
  const triggers = [
    vote('d', 4, { site: 's', owner: 'p' }),
    vote('c', 3, { owner: 'o' }),
    vote('a', 1, { site: 's', owner: 'o' }),
    vote('b', 2),
    vote('b', 5),
    vote('e', 6, { owner: 'p' }),
  ];
  const names = independentVoters(sortedByOnset(triggers)).map(({ device: name, onsetUs }) => `${name}${onsetUs}`);
  assert.deepEqual(names, ['a1', 'b2', 'e6']);
});

test('the vote of a transition has its onset and its peak, as well as the rule can tell them', () => {
  const of = { ...device('a'), zones: ['hill'], status: 'Test' as const };
  const readings = [
    { device: 'a', metric: 'x', time_us: 1, value: 2 },
    { device: 'a', metric: 'y', time_us: 1, value: -3 },
  ];
  const transition = { kind: 'raised', atUs: 9, severity: 'Minor', evidence: { rule_version: 1, readings } } as const;
  const voted = (changes: object) => {
    const { metric, onsetUs, peak } = voteOf('1-0', 'shaking', of, { ...transition, ...changes });
    return [metric, onsetUs, peak];
  };
  assert.deepEqual(voted({}), ['y', 9, 3]);
  assert.deepEqual(voted({ evidence: { rule_version: 1, measure: -7, readings } }), ['y', 9, 7]);
  assert.deepEqual(voted({ evidence: { rule_version: 1, readings: [] } }), ['', 9, 0]);
  assert.deepEqual(voted({ burst: { onsetUs: 5, peak: 6 } }), ['y', 5, 6]);
  assert.deepEqual(
    (['raised', 'updated', 'cleared', 'cancelled'] as const).map((kind) =>
      triggerMessageKindOf({ ...transition, kind }),
    ),
    ['raised', 'updated', 'cleared', 'cleared'],
  );
});

test('two votes lie as far apart as the window, the clocks and the slow wave allow', () => {
  const rule = quakeRule({ clock_uncertainty_s: 0.25 });
  assert.equal(coincidenceWindowS(rule, 35_000), 0.5 + 0.25 + 10);
  assert.equal(coincidenceWindowS({ ...rule, wave: undefined }, 35_000), 0.75);
  assert.equal(Math.round(triggerRetentionS(rule) * 1000), Math.round((0.75 + 80 / 3.5 + 60) * 1000));
});

const ORIGIN = { position: { lat: 0, lon: 19 }, timeUs: START_US, depthM: 6000, errorM: 600 };

test('a trigger is on time with either wave, to its tolerance', () => {
  const rule = quakeRule({ clock_uncertainty_s: 0.25 });
  const above = { ...ORIGIN, errorM: 0 };
  const at = (seconds: number) => triggerOf(device('a'), START_US + seconds * 1e6);
  assert.equal(arrivalToleranceS(rule), 0.75);
  assert.equal(arrivalToleranceS(rule, ORIGIN), 0.85);
  // 6 km at 6 km/s and at 3.5 km/s.
  const delays = phaseResidualsS(rule, above, at(3));
  assert.deepEqual([delays.fastS, Math.round(delays.slowS * 1e6)], [2, 1_285_714]);
  assert.deepEqual(phaseResidualsS({ ...rule, wave: undefined }, above, at(3)), { fastS: 3, slowS: 3 });
  const isOnTime = (seconds: number) => triggeredFraction(rule, [at(seconds)], above, networkOf([], START_US)) === 1;
  assert.deepEqual([0.24, 0.25, 1.75, 2.4, 2.47].map(isOnTime), [false, true, true, true, false]);
});

test('severity is what half of k have reached, two at least', () => {
  const severity = (k: number, peaks: readonly number[]) =>
    severityOfPeaks(
      quakeRule({ k }),
      peaks.map((peak, index) => triggerOf(device(`d${index}`), START_US, peak)),
    );
  assert.equal(severity(4, [0.4, 0.5, 0.1, 9]), 'Severe');
  assert.equal(severity(4, [0.4, 0.499, 0.1, 9]), 'Moderate');
  assert.equal(severity(4, [2, 0.1, 2, 0.1]), 'Extreme');
  assert.equal(severity(5, [2, 0.1, 2, 0.1, 0.1]), 'Moderate');
  assert.equal(severity(2, [9]), 'Moderate');
});

test('of the devices within the circle of most voters those count that were there long enough', () => {
  const rule = quakeRule({ wave: undefined });
  const voters = [0, 0.3, 0.03, 0.01, 0.02].map((lon, index) => triggerOf(device(`v${index}`, 19 + lon), START_US));
  const silent = [device('s1', 19.025), device('s2', 19.03), device('s3', 19.031), device('v3', 19.01)];
  const fraction = (heardUntilUs: number) =>
    triggeredFraction(rule, voters, undefined, networkOf(silent, heardUntilUs));
  assert.equal(fraction(START_US + 1e6), 4 / 6);
  assert.equal(fraction(START_US + 1e6 - 1), 1);
  assert.equal(triggeredFraction(rule, [], undefined, networkOf(silent, START_US)), 0);
  const late = triggerOf(device('v'), START_US + 60e6);
  assert.equal(triggeredFraction(quakeRule(), [late], ORIGIN, networkOf([], START_US)), 0, 'nobody on time');
});

test('an alert tells what convinced it: who, where, when, and how sure that is', () => {
  const members = [triggerOf(device('a', 19), START_US, 0.6), triggerOf(device('b', 19.1), START_US + 1, 0.7)].map(
    (trigger, index) => ({ ...trigger, zones: index === 0 ? ['hill', 'city'] : ['city'] }),
  );
  const rule = quakeRule({ k: 2 });
  const told = buildQuorumTransition(
    rule,
    { subject: '1-0', members, origin: { ...ORIGIN, depthM: 6000.4, errorM: 599.6 } },
    'updated',
    0.75,
  );
  const { evidence, ...rest } = told;
  assert.deepEqual(rest, {
    kind: 'updated',
    subject: '1-0',
    severity: 'Severe',
    status: 'Actual',
    atUs: START_US,
    position: ORIGIN.position,
    zones: ['city', 'hill'],
  });
  assert.deepEqual(evidence, {
    rule_version: 4,
    limit: 2,
    measure: 2,
    fraction: 0.75,
    origin: { lat: 0, lon: 19, depth_m: 6000, time_us: START_US, error_m: 600 },
    readings: [
      { device: 'a', metric: 'z', time_us: START_US, value: 0.6 },
      { device: 'b', metric: 'z', time_us: START_US + 1, value: 0.7 },
    ],
  });
  const nowhere = buildQuorumTransition(rule, { subject: '1-0', members: members.slice(1) }, 'raised', 1);
  assert.deepEqual([nowhere.atUs, nowhere.position, nowhere.status], [START_US + 1, { lat: 0, lon: 19.1 }, 'Test']);
  assert.equal('origin' in nowhere.evidence, false);
});

test('an alert counts all of its votes, and lists the first 64', () => {
  const members = Array.from({ length: 70 }, (_, index) => triggerOf(device(`dev-${index}`), START_US));
  const { evidence } = buildQuorumTransition(quakeRule(), { subject: '1-0', members }, 'raised', 1);
  assert.deepEqual([evidence.measure, evidence.readings.length], [70, 64]);
});

test('the vote of a single reading has its metric', () => {
  const evidence = { rule_version: 1, readings: [{ device: 'a', metric: 'smoke', time_us: 1, value: 1 }] };
  const vote = voteOf('1-0', 'smoke', triggerOf(device('a'), 1), {
    kind: 'raised',
    atUs: 1,
    severity: 'Minor',
    evidence,
  });
  assert.equal(vote.metric, 'smoke');
});
