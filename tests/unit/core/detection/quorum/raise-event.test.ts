import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEarthquakeRule } from '../../../../../core/alerts/is-earthquake.ts';
import { declareFromPicks } from '../../../../../core/detection/quorum/earthquake/declare-earthquake.ts';
import type { QuorumEvent } from '../../../../../core/detection/quorum/quorum-event.ts';
import { raiseEventIfQuorumMet } from '../../../../../core/detection/quorum/raise-event.ts';
import type { Trigger } from '../../../../../core/detection/quorum/trigger.ts';
import { triggeredFraction } from '../../../../../core/detection/quorum/triggered-fraction.ts';
import { distanceM } from '../../../../../core/geo/position.ts';
import {
  arrivalUs,
  DEPTH_M,
  networkOf,
  quakeRule,
  square,
  START_US,
  triggerOf,
} from '../../../../support/wave-triggers.ts';

const CENTRE = { lat: 47.1, lon: 19.15 };
const DEVICES = square(5, 7).toSorted((a, b) => distanceM(a.position, CENTRE) - distanceM(b.position, CENTRE));

/** Of devices by their distance from the centre, as the fast wave reaches them. */
const votes = (from: number, until: number, lateS = 0): readonly Trigger[] =>
  DEVICES.slice(from, until).map((device) =>
    triggerOf(device, arrivalUs({ ...CENTRE, timeUs: START_US + lateS * 1e6 }, device.position)),
  );

function raiseFrom(open: readonly Trigger[], rule = quakeRule(), events: readonly QuorumEvent[] = []) {
  const newest = open.at(-1);
  assert.ok(newest !== undefined);
  return (isEarthquakeRule(rule) ? declareFromPicks : raiseEventIfQuorumMet)(
    rule,
    { open, events, falseTriggers: {} },
    newest,
    networkOf([], START_US),
    newest.onsetUs,
  );
}

test('a muted quorum raises nothing', () => {
  const mutes = [{ until: new Date(START_US / 1000 + 60_000).toISOString() }];
  assert.equal(raiseFrom(votes(0, 8), quakeRule({ mutes })), undefined);
  assert.equal(raiseFrom(votes(0, 8, 60), quakeRule({ mutes }))?.transitions.length, 1);
});

test('a fraction of 1 is reached when all have noticed it', () => {
  assert.equal(raiseFrom(votes(0, 8), quakeRule({ fraction: 1 }))?.transitions.length, 1);
});

test('an alert is real when k of its voters are', () => {
  const simulated = votes(4, 8).map((vote): Trigger => ({ ...vote, status: 'Exercise' }));
  const statusWith = (real: number) => raiseFrom([...votes(0, real), ...simulated])?.transitions[0]?.status;
  assert.deepEqual([statusWith(4), statusWith(3)], ['Actual', 'Exercise']);
});

test('a vote that is ahead of the wave is no part of the alert, and goes on waiting', () => {
  const stray = votes(20, 21, -2.5);
  assert.deepEqual(raiseFrom([...stray, ...votes(0, 8)])?.state.open, stray);
});

test('a vote that is too far from the origin is no part of the alert', () => {
  const far = votes(24, 25);
  assert.deepEqual(raiseFrom([...far, ...votes(0, 8)], quakeRule({ within_m: 20_000 }))?.state.open, far);
});

test('an earlier vote far away keeps no alert from being raised', () => {
  const far = votes(9, 10, -2).map((vote) => ({ ...vote, position: { lat: 0, lon: 0 } }));
  assert.deepEqual(raiseFrom([...far, ...votes(0, 4)], quakeRule({ wave: undefined, window_s: 10 }))?.state.open, far);
});

test('stragglers of a quake raise no second alert, and a later quake at the same place does', () => {
  const events = raiseFrom(votes(0, 8))?.state.events;
  assert.equal(raiseFrom(votes(8, 14), quakeRule(), events), undefined);
  assert.equal(raiseFrom(votes(8, 14, 30), quakeRule(), events)?.state.events.length, 2);
});

test('a silent device counts a second after the wave has passed it, or without a wave after the last vote', () => {
  const voters = votes(1, 20);
  const origin = { position: CENTRE, timeUs: START_US, depthM: DEPTH_M, errorM: 0 };
  const network = networkOf(DEVICES.slice(0, 1), START_US + 3.5e6);
  assert.ok(triggeredFraction(quakeRule(), voters, origin, network) < 1);
  assert.equal(triggeredFraction(quakeRule({ wave: undefined }), voters, undefined, network), 1);
});
