import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainRuleIssue } from '../../../../../core/detection/rules/explain-rule-issue.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';

const RULE = {
  kind: 'threshold',
  id: 'too-warm',
  version: 1,
  scope: { metrics: ['temperature'] },
  severity: 'Minor',
  headline: 'Too warm',
  when: 'above',
  limit: 30,
  clear_limit: 28,
};

function explain(changes: Record<string, unknown>): string {
  const rule = { ...RULE, ...changes };
  const parsed = ruleSchema.safeParse(rule);
  assert.equal(parsed.success, false);
  return parsed.error.issues.map((issue) => explainRuleIssue(issue, rule)).join('\n');
}

const cases: readonly (readonly [changes: Record<string, unknown>, expected: string])[] = [
  [{ kind: 'treshold' }, 'kind is "treshold": write threshold'],
  [{ kind: undefined }, 'kind is missing: one of threshold, rate, deviation, absence, geofence, formula, quorum'],
  [{ limit: undefined }, 'limit is missing'],
  [{ limit: '30 °C' }, 'limit is "30 °C": write 30, a number without quotes'],
  [{ limit: '−5,5' }, 'limit is "−5,5": write -5.5, a number without quotes'],
  [{ duration_s: '10s' }, 'duration_s is "10s": write 10, a number without quotes'],
  [{ duration_s: ' 10' }, 'duration_s is " 10": write 10, a number without quotes'],
  [{ enabled: '1' }, 'enabled is "1": it must be true or false, without quotes'],
  [{ lateness_s: '1h' }, 'lateness_s is "1h": write 3600, a number without quotes'],
  [{ repeat_every_s: '1,5 Min' }, 'repeat_every_s is "1,5 Min": write 90, a number without quotes'],
  [{ clear_after_s: '2 weeks' }, 'clear_after_s is "2 weeks": it must be a number of seconds'],
  [{ cap: { radius_m: '2.5 km' } }, 'cap.radius_m is "2.5 km": write 2500, a number without quotes'],
  [{ severity: 'severe' }, 'severity is "severe": write Severe'],
  [{ severity: 'High' }, 'severity is "High": one of Extreme, Severe, Moderate, Minor, Unknown'],
  [{ over_s: 60 }, '"over_s": not a field of threshold rules'],
  [{ clear_limt: 3 }, '"clear_limt": unknown field; write clear_limit'],
  [{ scope: { metrics: 'temperature' } }, 'scope.metrics is "temperature": write ["temperature"]'],
  [{ scope: { metrics: ['temperature'], device: ['a'] } }, '"device": unknown field in scope; write devices'],
  [{ unit: 'km\\h' }, 'unit is "km\\\\h": unknown unit; use one such as Cel, hPa, ppm or km/h'],
  [{ unit: '°C' }, 'unit is "°C": write Cel'],
  [{ duration_s: -1 }, 'duration_s is -1: it must be at least 0'],
  [{ headline: '' }, 'headline is "": it must not be empty'],
  [{ clear_limit: 31 }, 'clear_limit is 31: the recovery threshold must be at most the threshold, 30'],
  [
    { mutes: [{ until: '2026-12-26T08:00:00' }] },
    'mutes[0].until is "2026-12-26T08:00:00": write a time with its offset, such as 2026-11-22T10:00:00Z',
  ],
  [{ limit: true }, 'limit is true: it must be a number'],
  [{ limit: 'high' }, 'limit is "high": it must be a number'],
  [{ version: 1.5 }, 'version is 1.5: it must be an integer'],
  [{ headline: 7 }, 'headline is 7: it must be a string, in double quotes'],
  [{ enabled: 'yes' }, 'enabled is "yes": it must be true or false, without quotes'],
  [{ scope: 7 }, 'scope is 7: it must be an object, in curly brackets'],
  [{ levels: 7 }, 'levels is 7: it must be a list, in square brackets'],
  [{ scope: { metrics: [] } }, 'scope.metrics is []: it must not be empty'],
  [{ scope: { metrics: Array(17).fill('m') } }, `scope.metrics is [${'"m",'.repeat(14)}"m"…: at most 16 items`],
  [{ headline: 'h'.repeat(161) }, `headline is "${'h'.repeat(59)}…: at most 160 characters`],
  [{ repeat_every_s: 604_801 }, 'repeat_every_s is 604801: it must be at most 604800'],
  [{ flapping: { raises: 2, within_s: 0 } }, 'flapping.within_s is 0: it must be more than 0'],
  [{ flapping: { raises: 1, within_s: 1 } }, 'flapping.raises is 1: it must be at least 2'],
  [{ for: 3 }, '"for": unknown field; write duration_s'],
  [{ threshold: 3, title: 'x' }, '"threshold": unknown field; write limit; "title": unknown field; write headline'],
  [{ device: 'a' }, '"device": unknown field; write scope.devices'],
  [{ ['x'.repeat(70)]: 1 }, `"${'x'.repeat(60)}": unknown field`],
  [{ cap: { radius: 5 } }, '"radius": unknown field in cap; write radius_m'],
];

for (const [changes, expected] of cases) {
  test(`a rule is refused with: ${expected}`, () => assert.equal(explain(changes), expected));
}

const deviation = {
  kind: 'deviation',
  measure: 'sta_lta',
  short_s: 1,
  long_s: 10,
  noise_floor: 1,
  limit: 4,
  clear_limit: 2,
};
const quorum = { kind: 'quorum', triggers: ['a'], k: 2, within_m: 1, window_s: 1 };
const schedule = (changes: object) => ({
  schedule: { time_zone: 'UTC', windows: [{ days: ['mon'], from: '08:00', to: '17:00', ...changes }] },
});

test('what a rule needs beside types is said in words', () => {
  const { kind, id, version, severity, headline } = RULE;
  const told = (changes: Record<string, unknown>, base: object = RULE): string => {
    const rule = { ...base, ...changes };
    const { error } = ruleSchema.safeParse(rule);
    return (error?.issues ?? []).map((issue) => explainRuleIssue(issue, rule).replace(/^.*?: /, '')).join('\n');
  };
  const bare = { kind, id, version, severity, headline };
  const names = 'lower case letters, digits and hyphens';
  for (const [said, expected] of [
    [told({ id: 'A' }), names],
    [told({ scope: { metrics: ['a b'] } }), 'not a metric name'],
    [told({ kind: 'geofence', zone: 'A', when: 'inside' }, bare), names],
    [told({ lateness_s: 604_801 }), 'it must be at most 604800'],
    [
      told({ levels: [{ severity: 'Severe', limit: 20, clear_limit: 19 }] }),
      'the limit of a level must be at or beyond the limit of the rule',
    ],
    [
      told({ levels: [{ severity: 'Severe', limit: 40, clear_limit: 41 }] }),
      'the recovery threshold must be at most the threshold, 40',
    ],
    [told({ ...deviation, short_s: undefined }), 'sta_lta requires short_s, and z_score does not allow it'],
    [told({ ...deviation, measure: 'z_score' }), 'sta_lta requires short_s, and z_score does not allow it'],
    [told({ ...deviation, short_s: 20 }), 'the long window must be longer than the short one'],
    [told({ ...deviation, spike_s: 1 }), 'a spike must be shorter than the short window'],
    [told({ ...deviation, when: 'beyond' }), 'sta_lta supports only above'],
    [
      told({ ...quorum, wave: { fast_m_s: 1, slow_m_s: 2 } }, bare),
      'the slow wave must not be faster than the fast one',
    ],
    [told(schedule({ from: '8:00' })), 'a time of day, such as 07:30'],
    [told(schedule({ from: '17:00' })), 'from and to must differ; use 00:00 to 24:00 for a whole day'],
    [
      told({ schedule: { ...schedule({}).schedule, time_zone: 'Mars' } }),
      'is not a time zone, such as America/Mexico_City',
    ],
    [told({ mutes: [{ from: '2026-01-02T00:00:00Z', until: '2026-01-01T00:00:00Z' }] }), 'it must be later than from'],
  ] as const) {
    assert.equal(said, expected);
  }
});

test('mistakes in a formula rule get advice that fits a formula', () => {
  const formula = {
    kind: 'formula',
    scope: {},
    formula: 't > 5',
    inputs: { t: { metric: 'temperature' } },
    limit: 0.5,
    clear_limit: 0.5,
  };
  for (const [changes, expected] of [
    [{ limit: undefined }, /^limit is missing: .* "limit": 0.5, "clear_limit": 0.5$/],
    [{ scope: { metrics: ['t'] } }, /^"metrics": .* remove it, and name each metric in inputs/],
    [{ lateness_s: 5 }, /^lateness_s is 5: .* remove this field$/],
    [{ emits: 'trigger' }, /^emits is "trigger": a formula cannot vote/],
    [{ inputs: ['t'] }, /^inputs is \["t"\]: name each metric in inputs/],
    [{ inputs: { t: 'temperature' } }, /^inputs.t is "temperature": write \{"metric": "temperature"\}$/],
    [{ inputs: { t: { metric: 't', max_age: 5 } } }, /^"max_age": unknown field in inputs.t; write max_age_s$/],
    [{ formula: `${'t + '.repeat(30)}t ^ 2` }, /^formula is "….* t \^ 2": at character 123, \^ is not known here/],
  ] as const) {
    assert.match(explain({ ...formula, ...changes }), expected);
  }
});
