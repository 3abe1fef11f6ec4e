import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { damageEach } from '../../../../support/damaged-records.ts';

const common = {
  id: 'a-1',
  version: 1,
  enabled: false,
  severity: 'Severe',
  status: 'Test',
  headline: 'It is too much',
  schedule: { time_zone: 'UTC', windows: [{ days: ['mon'], from: '07:00', to: '18:00' }] },
  mutes: [{ from: '2026-11-21T00:00:00Z', until: '2026-11-22T00:00:00Z', devices: ['dev-1'] }],
  cap: {
    category: 'Geo',
    event: 'Earthquake',
    response_type: 'Shelter',
    description: 'What it is',
    instruction: 'What to do',
    expires_after_s: 600,
    radius_m: 1000,
  },
};
const ofDevice = { ...common, emits: 'trigger', repeat_every_s: 60 };
const holding = { duration_s: 1, clear_after_s: 2, flapping: { raises: 3, within_s: 60 }, lateness_s: 5 };
const scope = { metrics: ['level'], devices: ['dev-1'], zones: ['harbour'], tags: ['river'] };
const limits = { when: 'above', limit: 4, clear_limit: 3, levels: [{ severity: 'Extreme', limit: 5, clear_limit: 4 }] };
const { metrics: _metrics, ...whose } = scope;

const RULES = {
  threshold: { kind: 'threshold', ...ofDevice, ...holding, scope, ...limits },
  rate: { kind: 'rate', ...ofDevice, ...holding, scope, ...limits, over_s: 60 },
  deviation: {
    kind: 'deviation',
    ...ofDevice,
    ...holding,
    scope,
    ...limits,
    measure: 'sta_lta',
    short_s: 1,
    long_s: 30,
    highpass_hz: 0.5,
    noise_floor: 0.001,
    spike_s: 0.1,
  },
  absence: { kind: 'absence', ...ofDevice, scope, absent_s: 60 },
  geofence: { kind: 'geofence', ...ofDevice, ...holding, scope: whose, zone: 'harbour', when: 'outside' },
  quorum: {
    kind: 'quorum',
    ...common,
    triggers: ['shaking'],
    k: 4,
    fraction: 0.5,
    within_m: 40_000,
    window_s: 1,
    clock_uncertainty_s: 0.2,
    wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000] },
    levels: [{ severity: 'Extreme', peak: 2 }],
    clear_after_s: 30,
    quarantine: { triggers: 3, within_s: 100 },
  },
} as const;

const MAY_BE_MISSING = [
  ...['enabled', 'status', 'schedule', 'mutes', 'from', 'devices', 'zones', 'tags', 'cap', 'category', 'event'],
  ...['response_type', 'description', 'instruction', 'expires_after_s', 'radius_m', 'emits', 'repeat_every_s'],
  ...['duration_s', 'clear_after_s', 'flapping', 'lateness_s', 'levels', 'highpass_hz', 'spike_s', 'fraction'],
  ...['clock_uncertainty_s', 'wave', 'depths_m', 'quarantine'],
];

for (const [kind, rule] of Object.entries(RULES)) {
  test(`a rule of ${kind} is taken with all that it can have, and with nothing damaged or unknown`, () => {
    assert.deepEqual(ruleSchema.parse(rule), rule);
    assert.equal(ruleSchema.safeParse({ ...rule, more: 1 }).success, false);
    for (const { what, record } of damageEach(rule, MAY_BE_MISSING)) {
      if (what === 'when: left out' && kind === 'deviation') continue;
      if (what === 'scope: left out' && kind === 'geofence') continue;
      if (what === 'schedule/windows/0/from: left out') continue;
      assert.equal(ruleSchema.safeParse(record).success, false, what);
    }
  });
}

const takes = (kind: keyof typeof RULES, changes: object) =>
  ruleSchema.safeParse({ ...RULES[kind], ...changes }).success;

test('what a rule does not say is what the documentation promises', () => {
  const least = { id: 'a', version: 1, severity: 'Minor', headline: 'h' };
  const told = { enabled: true, status: 'Actual', mutes: [] };
  const held = { duration_s: 0, clear_after_s: 0, lateness_s: 0 };
  const ofLevel = { ...least, scope: { metrics: ['level'] } };
  const above = { when: 'above', limit: 1, clear_limit: 1 };
  assert.deepEqual(ruleSchema.parse({ kind: 'threshold', ...ofLevel, ...above, cap: {} }), {
    kind: 'threshold',
    ...ofLevel,
    ...above,
    ...told,
    ...held,
    levels: [],
    emits: 'alert',
    cap: { category: 'Other', response_type: 'Monitor', expires_after_s: 3600 },
  });
  assert.deepEqual(ruleSchema.parse({ kind: 'geofence', ...least, zone: 'z', when: 'inside' }), {
    kind: 'geofence',
    ...least,
    ...told,
    ...held,
    emits: 'alert',
    scope: {},
    zone: 'z',
    when: 'inside',
  });
  const deviation = {
    kind: 'deviation',
    ...ofLevel,
    limit: 3,
    clear_limit: 2,
    measure: 'z_score',
    long_s: 60,
    noise_floor: 1,
  };
  assert.deepEqual(ruleSchema.parse(deviation), {
    ...deviation,
    ...told,
    ...held,
    when: 'above',
    levels: [],
    emits: 'alert',
    spike_s: 0,
  });
  const wave = { fast_m_s: 1, slow_m_s: 1 };
  const quorum = { kind: 'quorum', ...least, triggers: ['a'], k: 2, within_m: 1, window_s: 0, wave };
  assert.deepEqual(ruleSchema.parse(quorum), {
    ...quorum,
    ...told,
    fraction: 0,
    clock_uncertainty_s: 0.1,
    levels: [],
    clear_after_s: 60,
    wave: { ...wave, depths_m: [10_000] },
    quarantine: { triggers: 5, within_s: 600 },
  });
});

/** The last values that are taken, and the first that are not. */
const EDGES: readonly (readonly [kind: keyof typeof RULES, taken: readonly object[], refused: readonly object[]])[] = [
  [
    'threshold',
    [
      { id: 'a'.repeat(64) },
      { headline: 'h'.repeat(160) },
      { repeat_every_s: 1 },
      { repeat_every_s: 604_800 },
      { lateness_s: 604_800 },
      { duration_s: 0 },
      { flapping: { raises: 2, within_s: 604_800 } },
      { flapping: { raises: 20, within_s: 1 } },
      { clear_limit: 4 },
      { when: 'below', limit: 3, clear_limit: 3, levels: [{ severity: 'Extreme', limit: 3, clear_limit: 3 }] },
      { when: 'beyond' },
      { cap: { event: 'e'.repeat(160), expires_after_s: 604_800, radius_m: 2_000_000, description: 'd'.repeat(4000) } },
      { scope: { metrics: Array.from({ length: 16 }, () => 'm'.repeat(64)) } },
      { mutes: Array.from({ length: 100 }, () => common.mutes[0]) },
      { mutes: [{ from: '2026-11-21T01:00:00+01:00', until: '2026-11-21T02:00:00+01:00' }] },
    ],
    [
      { id: 'a'.repeat(65) },
      { id: 'A' },
      { id: '-a' },
      { version: 0 },
      { headline: '' },
      { headline: 'h'.repeat(161) },
      { repeat_every_s: 0.9 },
      { repeat_every_s: 604_801 },
      { lateness_s: 604_801 },
      { lateness_s: -1 },
      { duration_s: -1 },
      { clear_after_s: -1 },
      { flapping: { raises: 1, within_s: 1 } },
      { flapping: { raises: 21, within_s: 1 } },
      { flapping: { raises: 2, within_s: 0 } },
      { flapping: { raises: 2, within_s: 604_801 } },
      { clear_limit: 4.1 },
      { when: 'below', clear_limit: 3.9, levels: [] },
      { levels: [{ severity: 'Extreme', limit: 5, clear_limit: 5.1 }] },
      { levels: [{ severity: 'Extreme', limit: 3.9, clear_limit: 3 }] },
      { levels: Array.from({ length: 5 }, () => limits.levels[0]) },
      { cap: { event: '' } },
      { cap: { event: 'e'.repeat(161) } },
      { cap: { expires_after_s: 0 } },
      { cap: { expires_after_s: 604_801 } },
      { cap: { radius_m: 0 } },
      { cap: { radius_m: 2_000_001 } },
      { cap: { description: 'd'.repeat(4001) } },
      { cap: { instruction: 'd'.repeat(4001) } },
      { scope: { metrics: [] } },
      { scope: { metrics: Array.from({ length: 17 }, () => 'm') } },
      { scope: { metrics: ['a b'] } },
      { scope: { metrics: ['m'.repeat(65)] } },
      { mutes: Array.from({ length: 101 }, () => common.mutes[0]) },
    ],
  ],
  ['rate', [{ over_s: 0.1 }, { over_s: 86_400 }], [{ over_s: 0.09 }, { over_s: 86_401 }]],
  ['absence', [{ absent_s: 1 }, { absent_s: 2_592_000 }], [{ absent_s: 0.9 }, { absent_s: 2_592_001 }]],
  ['geofence', [{ when: 'inside' }, { zone: 'z'.repeat(64) }], [{ zone: 'Z' }, { zone: 'z'.repeat(65) }]],
  [
    'deviation',
    [
      { short_s: 0.2, long_s: 0.21 },
      { spike_s: 0 },
      { long_s: 604_800, short_s: 3600 },
      { highpass_hz: 1000 },
      { measure: 'z_score', short_s: undefined, spike_s: 0, when: 'beyond' },
    ],
    [
      { long_s: 1 },
      { spike_s: 1 },
      { spike_s: -1 },
      { short_s: undefined, spike_s: 0 },
      { measure: 'z_score', spike_s: 0 },
      { when: 'beyond' },
      { highpass_hz: 0 },
      { highpass_hz: 1001 },
      { noise_floor: 0 },
      { long_s: 604_801 },
      { short_s: 3601, long_s: 7000 },
    ],
  ],
  [
    'quorum',
    [
      { k: 2 },
      { k: 100 },
      { fraction: 0 },
      { fraction: 1 },
      { within_m: 2_000_000 },
      { window_s: 0 },
      { window_s: 86_400 },
      { clock_uncertainty_s: 60 },
      { wave: { fast_m_s: 1, slow_m_s: 1, depths_m: [0, 1, 2, 3, 4] } },
      { quarantine: { triggers: 100, within_s: 604_800 } },
      { clear_after_s: 86_400 },
    ],
    [
      { k: 1 },
      { k: 101 },
      { fraction: -0.1 },
      { fraction: 1.1 },
      { within_m: 0 },
      { within_m: 2_000_001 },
      { window_s: -1 },
      { window_s: 86_401 },
      { clock_uncertainty_s: 61 },
      { clock_uncertainty_s: -1 },
      { wave: { fast_m_s: 1, slow_m_s: 1.1 } },
      { wave: { fast_m_s: 1, slow_m_s: 0 } },
      { wave: { fast_m_s: 1, slow_m_s: 1, depths_m: [] } },
      { wave: { fast_m_s: 1, slow_m_s: 1, depths_m: [-1] } },
      { wave: { fast_m_s: 1, slow_m_s: 1, depths_m: [0, 1, 2, 3, 4, 5] } },
      { quarantine: { triggers: 0, within_s: 1 } },
      { quarantine: { triggers: 101, within_s: 1 } },
      { quarantine: { triggers: 1, within_s: 0 } },
      { quarantine: { triggers: 1, within_s: 604_801 } },
      { clear_after_s: 0 },
      { clear_after_s: 86_401 },
      { triggers: [] },
      { triggers: Array.from({ length: 17 }, () => 'a') },
      { levels: [{ severity: 'Extreme', peak: 0 }] },
      { levels: Array.from({ length: 6 }, () => ({ severity: 'Extreme', peak: 2 })) },
    ],
  ],
];

for (const [kind, taken, refused] of EDGES) {
  test(`a rule of ${kind} is taken up to its limits and refused beyond them`, () => {
    for (const changes of taken) assert.equal(takes(kind, changes), true, JSON.stringify(changes));
    for (const changes of refused) assert.equal(takes(kind, changes), false, JSON.stringify(changes));
  });
}

test('what does not fit is named where it stands', () => {
  const pathOf = (kind: keyof typeof RULES, changes: object) =>
    ruleSchema.safeParse({ ...RULES[kind], ...changes }).error?.issues.map(({ path }) => path.join('.'));
  assert.deepEqual(pathOf('threshold', { clear_limit: 9 }), ['clear_limit']);
  assert.deepEqual(pathOf('threshold', { levels: [{ severity: 'Extreme', limit: 2, clear_limit: 3 }] }), [
    'levels.0.clear_limit',
    'levels.0.limit',
  ]);
  assert.deepEqual(pathOf('deviation', { long_s: 1 }), ['long_s']);
  assert.deepEqual(pathOf('deviation', { spike_s: 2 }), ['spike_s']);
  assert.deepEqual(pathOf('deviation', { when: 'below', limit: 3, clear_limit: 4, levels: [] }), ['when']);
  assert.deepEqual(pathOf('deviation', { measure: 'z_score', spike_s: 0 }), ['short_s']);
  assert.deepEqual(pathOf('quorum', { wave: { fast_m_s: 1, slow_m_s: 2 } }), ['wave.slow_m_s']);
});
