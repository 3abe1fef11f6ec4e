import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainNoTrigger, type NonVotingStation } from '../../../../../core/detection/quorum/no-trigger.ts';
import { quorumRuleSchema } from '../../../../../core/detection/rules/rule.ts';

const rule = quorumRuleSchema.parse({
  kind: 'quorum',
  id: 'quake',
  version: 1,
  severity: 'Severe',
  headline: 'Earthquake',
  triggers: ['shaking'],
  k: 3,
  within_m: 50_000,
  window_s: 1,
  quarantine: { triggers: 1, within_s: 600 },
});
const voted = {
  raisedUs: 1e12,
  sites: new Set(['roof']),
  owners: new Set(['ana']),
  falseTriggers: { noisy: [1e12 - 2e6, 1e12 - 1e6], once: [1e12 - 1e6] },
};
const quiet: NonVotingStation = {
  device: 'd',
  site: null,
  owner: null,
  position: { lat: 0, lon: 0 },
  distanceM: 10_000,
  isDisabled: false,
  readings: 500,
  timely: 500,
  heardUs: undefined,
  behindMs: 300,
};

const CASES: readonly (readonly [Partial<NonVotingStation>, ReturnType<typeof explainNoTrigger>])[] = [
  [{}, { reason: 'not-felt' }],
  [{ isDisabled: true, readings: 0 }, { reason: 'disabled' }],
  [
    { readings: 0, timely: 0, heardUs: 5e11 },
    { reason: 'silent', sinceUs: 5e11 },
  ],
  [
    { readings: 0, timely: 0, behindMs: -80_000 },
    { reason: 'clock', behindMs: -80_000 },
  ],
  [{ timely: 0 }, { reason: 'late' }],
  [{ distanceM: 60_000 }, { reason: 'too-far' }],
  [{ device: 'noisy' }, { reason: 'quarantined' }],
  [{ device: 'once' }, { reason: 'not-felt' }],
  [{ site: 'roof', owner: 'ana' }, { reason: 'same-site' }],
  [{ site: 'cellar', owner: 'ana' }, { reason: 'same-owner' }],
  [{ site: 'cellar', owner: 'ben' }, { reason: 'not-felt' }],
];
for (const [facts, expected] of CASES) {
  test(`a device with ${JSON.stringify(facts)} has no vote: ${expected.reason}`, () => {
    assert.deepEqual(explainNoTrigger(rule, { ...quiet, ...facts }, voted), expected);
  });
}
