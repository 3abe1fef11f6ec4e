import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shakingAt } from '../../../../core/seismology/shaking.ts';
import { renewedShaking, SECOND_PEAK_S, TOWN } from '../../../support/renewed-shaking.ts';
import { alertsOf, atKm, quakeAt, type Motion } from '../../../support/simulated-stations.ts';

function assertSecondAlert(motions: readonly Motion[], expected: { readonly byS: number; readonly magnitude: number }) {
  const [, second, ...others] = alertsOf({ stations: TOWN, motions, untilS: expected.byS + 3 });
  assert.equal(others.length, 0);
  const raisedS = second?.[0]?.publishedS ?? Infinity;
  assert.ok(raisedS <= expected.byS, `raised at ${raisedS} s`);
  const magnitude = second?.at(-1)?.evidence.shaking?.magnitude ?? NaN;
  assert.ok(Math.abs(magnitude - expected.magnitude) <= 0.7, `M${magnitude}`);
}

const distantShock = quakeAt(atKm(160, -120), 7.4, 0);

test('stations that shook strongly 90 s ago vote on the P wave of an aftershock', () => {
  const motions = [quakeAt(atKm(-27, -18), 6.5, 5), quakeAt(atKm(-20, -24), 5.8, 95)];
  assertSecondAlert(motions, { byS: 103, magnitude: 5.8 });
});

test("sharp onsets well after a distant earthquake's S wave are a new source, although its shaking goes on", () => {
  assertSecondAlert([distantShock, quakeAt(atKm(-15, 12), 5.5, 78)], { byS: 89, magnitude: 5.5 });
});

test('a local shock in the coda of a distant one is alerted before its S wave', () => {
  assertSecondAlert([distantShock, quakeAt(atKm(-15, 12), 5.5, 95)], { byS: 101.5, magnitude: 5.5 });
});

test('strong shaking that returns without an onset gets an alert of measured intensities', () => {
  const [, renewal = [], ...others] = alertsOf(renewedShaking());
  assert.equal(others.length, 0);
  assert.ok((renewal[0]?.publishedS ?? Infinity) < SECOND_PEAK_S - 3);
  assert.ok(
    renewal.every(({ evidence }) => evidence.origin === undefined && evidence.shaking?.magnitude === undefined),
  );
  const { kind, evidence } = renewal.at(-1) ?? assert.fail();
  assert.equal(kind, 'cleared');
  assert.ok((shakingAt(evidence, atKm(0, 0))?.warnedIntensity ?? 1) >= 5);
  assert.ok((shakingAt(evidence, atKm(60, 0))?.warnedIntensity ?? 1) < 3);
});
