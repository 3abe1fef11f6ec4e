import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRulesStrict } from '../../../../../control/alerting/rules/parse-rules.ts';
import { shippedRules } from '../../../../support/shipped-rules.ts';

const { trigger, quorum } = shippedRules();
const PLAIN = { ...quorum, intensity_levels: undefined, strong_motion: undefined, adaptive: undefined };
const SEVERE = { severity: 'Severe', intensity: 6 };

function refusalOf(rule: object): string {
  const parsed = parseRulesStrict(rule);
  return parsed.ok ? 'accepted' : parsed.error.detail;
}

const cases: readonly (readonly [changes: object, expected: RegExp])[] = [
  [{ strong_motion: {}, intensity_levels: [SEVERE], adaptive: true }, /^accepted$/],
  [{ wave: undefined, adaptive: false }, /^accepted$/],
  [{ wave: undefined, strong_motion: {} }, /strong_motion: .* add "wave": .*, or remove strong_motion$/],
  [{ wave: undefined, intensity_levels: [SEVERE] }, /intensity_levels: .* add "wave"/],
  [{ wave: undefined, adaptive: true }, /adaptive: .* add "wave", or remove adaptive$/],
  [{ wave: { fast_m_s: 6.5, slow_m_s: 3.7 }, strong_motion: {} }, /set wave.fast_m_s .*2000 to 15000 m\/s/],
  [{ cap: { category: 'Met' }, strong_motion: {} }, /set cap.category to Geo/],
  [
    { intensity_levels: [SEVERE, { severity: 'Extreme', intensity: 5 }] },
    /intensity_levels\[1\].intensity: Extreme must begin at a higher intensity than Severe \(6\)$/,
  ],
  [{ strongMotion: {} }, /write strong_motion$/],
  [{ intensity_level: [SEVERE] }, /write intensity_levels$/],
  [{ adaptiv: true }, /write adaptive$/],
  [{ adaptive: 'yes' }, /true or false/],
  [{ strong_motion: true }, /strong_motion is true: write \{\} or \{"intensity": 4\} to enable it/],
  [{ strong_motion: false }, /omit it to disable it$/],
  [{ strong_motion: { intensty: 4 } }, /write intensity$/],
  [{ strong_motion: { intensity: 'IV' } }, /write 4, a number without quotes$/],
  [{ strong_motion: { intensity: 2 } }, /at least 3$/],
  [{ intensity_levels: SEVERE }, /write a list such as/],
  [{ intensity_levels: [{ severity: 'Severe', peak: 0.5 }] }, /"peak": .* it takes an intensity \(MMI\)$/],
];

for (const [changes, expected] of cases) {
  test(`a quorum with ${JSON.stringify(changes)}: ${expected.source}`, () => {
    assert.match(refusalOf({ ...PLAIN, ...changes }), expected);
  });
}

test('a rule over one device has none of the fields', () => {
  assert.match(refusalOf({ ...trigger, strong_motion: {} }), /"strong_motion": not a field of deviation rules$/);
});
