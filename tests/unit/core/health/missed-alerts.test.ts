/** The finding that explains each way to miss an alert. promises.test.ts checks that no such way goes unreported. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notificationRouteSchema } from '../../../../contracts/operations/routes.ts';
import type { HealthViewer } from '../../../../control/system/health/report.ts';
import { temperatureRangeRule } from '../../../../core/detection/rules/rule-templates.ts';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import { canDetectEarthquakes } from '../../../../core/health/assess.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { DeviceStates } from '../../../../core/health/device-states.ts';
import { INITIAL_HEALTH_NOTICE_STATE, problemsToReport } from '../../../../core/health/notices.ts';
import {
  CHANNELS,
  inHours,
  REVOKED_KEY,
  scheduleOn,
  VALID_KEY,
} from '../../../support/health/generate-installation.ts';
import type { Installation, SimulatedDevice } from '../../../support/health/installation.ts';
import { SimulatedFleet } from '../../../support/health/simulated-fleet.ts';
import { reportHealth } from '../../../support/health/simulated-health.ts';
import { earthquakeRules } from '../../../support/simulated-stations.ts';

interface Changes {
  readonly rule?: object;
  /** Makes it an earthquake network, with these changes to its trigger rule. */
  readonly trigger?: object;
  /** One device for each. */
  readonly devices?: readonly Partial<SimulatedDevice>[];
  readonly extraRule?: object;
  readonly route?: object;
  readonly viewer?: HealthViewer;
  readonly states?: Partial<DeviceStates>;
}

const CO2 = { id: 'co2', version: 1, headline: 'Stale air', severity: 'Severe', scope: { metrics: ['co2'] } };
const LIMIT = { kind: 'threshold', unit: 'ppm', when: 'above', limit: 1000, clear_limit: 900 };
const MUTE = { until: inHours(24) };
const FOUR = [{}, {}, {}, {}];

async function check({ rule, trigger, extraRule, devices = trigger ? FOUR : [{}], route, viewer, states }: Changes) {
  const [shaking, earthquake] = earthquakeRules();
  const rules = trigger
    ? [
        { ...('kind' in trigger ? { ...CO2, id: 'shaking', emits: 'trigger' } : shaking), ...trigger },
        { ...earthquake, ...rule },
      ]
    : [{ ...CO2, ...LIMIT, ...rule }];
  const routes = [route, ...(trigger && route ? [{}] : [])].map((fields, index) => ({
    id: `route-${index}`,
    version: 1,
    reach: null,
    disabled: false,
    route: {
      ...notificationRouteSchema.parse({ to: { people: ['ana'] }, channels: ['mail'], ...fields }),
      all_clear: true,
    },
  }));
  const account = { role: 'operator', zones: null, hasEmail: true, hasPush: false } as const;
  const installation: Installation = {
    routes,
    rules: [...rules, ...(extraRule ? [extraRule] : [])].map((each) => ruleSchema.parse(each)),
    stoppedMails: [],
    devices: devices.map((changes, index) => ({
      id: `dev-${index}`,
      position: { lat: 0.1, lon: 0.05 * index },
      tags: [],
      status: 'Actual',
      site: null,
      owner: null,
      quantities: [trigger ? 'acceleration' : 'co2'],
      intervalS: trigger ? 1 : 12,
      batch: 1,
      habit: 'regular',
      keys: [VALID_KEY],
      apiKeys: [VALID_KEY],
      ...changes,
    })),
    channels: Object.entries(CHANNELS).map(([id, configuration]) => ({
      id,
      configuration,
      zones: null,
      state: 'working',
    })),
    accounts: [
      { ...account, id: 'ana', handle: 'ana' },
      { ...account, id: 'ben', handle: 'ben', hasEmail: false },
      { ...account, id: 'sol', handle: 'sol', zones: ['south'] },
    ],
  };
  const report = await reportHealth(installation, { ...new SimulatedFleet(installation).states, ...states }, viewer);
  for (const finding of report.findings)
    assert.notEqual(describeFinding(finding, 'es').fix, describeFinding(finding).fix);
  const text = report.findings
    .map((each) => `${each.level}: ${Object.values(describeFinding(each)).join('; ')}`)
    .join('\n');
  return { report, text, summary: `${report.status} ${report.rules[0]?.canFire} ${report.rules[0]?.notifies}` };
}

const WEEK = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const daily = (from: string, to: string, zone = 'UTC') => ({ time_zone: zone, windows: [{ days: WEEK, from, to }] });
const levelAt = (severity: string, limit = 10) => ({ severity, limit, clear_limit: limit });
const fridge = (changes: object): Changes => ({
  rule: { ...temperatureRangeRule({ min: 2, max: 8 }), ...changes },
  devices: [{ quantities: ['temperature'] }],
});
const DOOR = { kind: 'threshold', scope: { metrics: ['door'] }, when: 'above', limit: 0.5, clear_limit: 0.5 };
const RATE = { kind: 'rate', over_s: 2 };
const step = (...people: string[]) => ({ escalation: [{ after_s: 60, to: { people } }] });

/** Status, whether the rule can fire and whether it notifies; and the finding. */
const CASES: readonly (readonly [name: string, Changes, summary: string, RegExp])[] = [
  [
    'a muted trigger rule counts as a muted quorum',
    { trigger: { mutes: [MUTE] } },
    'warning no yes',
    /^warning: the trigger rule shaking of rule earthquake is muted; .* until 2026-11-24/,
  ],
  [
    'stations that are muted singly have no vote',
    { trigger: { mutes: [{ ...MUTE, devices: ['dev-0', 'dev-1'] }] } },
    'warning no yes',
    /cannot fire because of a mute or a schedule; readings of dev-0, dev-1 are ignored/,
  ],
  [
    'users of one zone do not learn which stations are muted',
    { trigger: { mutes: [{ ...MUTE, devices: ['dev-0', 'dev-1'] }] }, viewer: { role: 'admin', zones: ['south'] } },
    'warning no yes',
    /^warning: rule earthquake cannot reach its quorum; its sensor network has a fault[^\n]*$/,
  ],
  [
    'a spare station with a revoked key is a warning',
    { trigger: {}, devices: [{ keys: [REVOKED_KEY] }, {}, {}, {}] },
    'warning yes yes',
    /is impaired; dev-0 cannot send/,
  ],
  [
    'stations that upload rarely rule out early warning',
    { trigger: {}, devices: FOUR.map(() => ({ intervalS: 10 })) },
    'warning yes yes',
    /would warn too late; .* every 10 s/,
  ],
  [
    'a trigger rule cannot measure a duration on sensors that send only changes',
    {
      trigger: { ...DOOR, duration_s: 20 },
      devices: FOUR.map(() => ({ quantities: ['door'], habit: 'changes' })),
    },
    'warning no yes',
    /cannot fire; .* needs a second reading after its delay/,
  ],
  [
    'a route that names only a trigger rule gets no alerts',
    { trigger: {}, route: { rules: ['shaking'] } },
    'problem yes yes',
    /route route-0 gets no alerts; .*shaking; select the quorum rule/,
  ],
  [
    'a route that selects only the kind of a trigger rule gets no alerts',
    { trigger: {}, route: { kinds: ['deviation'] } },
    'warning yes yes',
    /route route-0 gets no alerts; it selects only trigger rules/,
  ],
  [
    'a route that names a trigger rule among others misses the alerts of its quorum',
    {
      trigger: {},
      extraRule: { ...CO2, ...LIMIT, id: 'jolt', scope: { metrics: ['acc_x'] }, unit: 'm/s2' },
      route: { rules: ['shaking', 'jolt'] },
    },
    'warning yes yes',
    /^warning: route route-0 misses alerts; .*: shaking; /,
  ],
  [
    'a route may name a trigger rule beside its quorum',
    { trigger: {}, route: { rules: ['shaking', 'earthquake'] } },
    'ok yes yes',
    /^$/,
  ],
  [
    'a route whose filters exclude the rule that it names gets no alerts',
    { trigger: {}, route: { rules: ['earthquake'], kinds: ['rate'] } },
    'warning yes yes',
    /no alert of earthquake passes/,
  ],
  [
    'an escalation to an account without an address is a problem',
    { route: step('ben') },
    'problem yes yes',
    /an escalation of route route-0 reaches nobody; step 1 /,
  ],
  [
    "an escalation to another zone's people is a warning",
    { route: step('sol') },
    'warning yes yes',
    /escalate to nobody; .* in north/,
  ],
  [
    'a rule that is muted for its only device cannot fire, which is only a note',
    { rule: { mutes: [{ ...MUTE, devices: ['dev-0'] }] } },
    'ok no yes',
    /cannot fire because of a mute or a schedule; readings of dev-0 are ignored/,
  ],
  [
    'a device with a revoked key is a problem at once',
    { devices: [{ keys: [REVOKED_KEY] }] },
    'problem no yes',
    /cannot fire; dev-0 cannot send/,
  ],
  [
    'a device with a revoked API key is a problem, while the rule fires for others',
    { devices: [{}, { apiKeys: [REVOKED_KEY] }] },
    'problem yes yes',
    /is impaired; dev-1 cannot send/,
  ],
  [
    'a rate over less time than lies between readings is averaged',
    { rule: RATE },
    'warning yes yes',
    /up to 12 s apart, so the rate is averaged/,
  ],
  ['a short rate is fine for a sensor of changes', { rule: { ...RATE, sends_changes: true } }, 'ok yes yes', /^$/],
  [
    'a short rate is fine for a device that sends its readings in batches',
    { rule: RATE, devices: [{ batch: 6 }] },
    'ok yes yes',
    /^$/,
  ],
  [
    'a limit without a unit is in doubt if the metric is sent in ppm',
    { rule: { unit: undefined } },
    'warning unknown yes',
    /co2 is sent in ppm, .*"unit": "ppm"/,
  ],
  [
    'a rule outside its schedule cannot fire, which is planned',
    { rule: { schedule: scheduleOn('fri') } },
    'ok no yes',
    /^info: rule co2 is outside its schedule/,
  ],
  [
    'a daily summary is too late for a severe alert',
    { route: { summary_at: '08:00' } },
    'warning yes no',
    /would warn nobody in time/,
  ],
  [
    'a daily summary is too late for a moderate alert',
    { rule: { severity: 'Moderate' }, route: { summary_at: '08:00' } },
    'warning yes no',
    /only a daily summary/,
  ],
  [
    'a daily summary is enough for a minor alert',
    { rule: { severity: 'Minor' }, route: { summary_at: '08:00' } },
    'ok yes yes',
    /^$/,
  ],
  [
    'levels do not carry the lower end of a range to a route',
    { ...fridge({ severity: 'Minor', levels: [levelAt('Severe')] }), route: { min_severity: 'Severe' } },
    'warning yes no',
    /nobody of values below 2 °C; .* its Minor alerts; lower a route's min_severity Severe to Minor/,
  ],
  [
    'a mild level may be left to the console',
    {
      ...fridge({ severity: 'Minor', levels: [levelAt('Extreme', 15), levelAt('Severe')], or_below: undefined }),
      route: { min_severity: 'Severe' },
    },
    'ok yes yes',
    /^info: .* only from Severe; a minimum severity keeps its Minor alerts/,
  ],
  [
    'a severe level must be routed, also below a higher one',
    { ...fridge({ levels: [levelAt('Extreme')], or_below: undefined }), route: { min_severity: 'Extreme' } },
    'warning yes yes',
    /^warning: .* only from Extreme/,
  ],
  [
    'a range that waits for hours is a warning',
    fridge({ duration_s: 36_000 }),
    'warning yes yes',
    /shorter than 10 h; its delay is 36000/,
  ],
  [
    'a single limit may wait for hours',
    fridge({ duration_s: 36_000, or_below: undefined, unit: undefined }),
    'ok yes yes',
    /^info: .* 10 h/,
  ],
  [
    'hours of the rule that no route covers are named while the route is open',
    { rule: { schedule: daily('00:00', '06:00') }, route: { schedule: daily('08:00', '22:00') } },
    'warning no no',
    /leave out 00:00–06:00 \(UTC\)/,
  ],
  [
    'nights and weekends are named in the time zone of the route',
    {
      route: {
        schedule: { time_zone: 'Europe/Rome', windows: [{ days: WEEK.slice(0, 5), from: '08:00', to: '18:00' }] },
      },
    },
    'warning yes no',
    /leave out 00:00–08:00 mon, tue, wed, thu, fri; 18:00–24:00 mon, .*; 00:00–24:00 sat, sun \(Europe\/Rome\)/,
  ],
  [
    'minor alerts may wait for office hours',
    { rule: { severity: 'Minor' }, route: { schedule: daily('08:00', '18:00') } },
    'ok yes no',
    /^info: .* at some hours/,
  ],
  [
    'a route in another time zone covers the same hours, across the end of the week',
    { rule: { schedule: daily('11:00', '01:00') }, route: { schedule: daily('16:30', '06:30', 'Asia/Kolkata') } },
    'ok yes yes',
    /^$/,
  ],
  [
    'the same clock times in another time zone leave a gap',
    { rule: { schedule: daily('08:00', '18:00') }, route: { schedule: daily('08:00', '18:00', 'Europe/Rome') } },
    'warning yes no',
    /leave out 17:00–18:00 \(UTC\)/,
  ],
];

for (const [name, changes, expected, finding] of CASES) {
  test(name, async () => {
    const { report, summary, text } = await check(changes);
    assert.equal(summary, expected, text);
    assert.match(text, finding);
    if (changes.trigger) assert.equal(canDetectEarthquakes(report.rules), expected.split(' ')[1], 'on the public page');
  });
}

test('a quorum is in doubt if its window is shorter than the time between readings', async () => {
  const devices = FOUR.map(() => ({ quantities: ['co2' as const], intervalS: 12 }));
  const rule = { wave: undefined, intensity_levels: undefined, strong_motion: undefined, adaptive: undefined };
  const { summary, text } = await check({ trigger: LIMIT, devices, rule: { ...rule, window_s: 2 } });
  assert.equal(summary, 'warning unknown yes', text);
  assert.match(text, /up to 12 s apart, and window_s lets votes differ by only 2 s/);
  assert.equal((await check({ trigger: LIMIT, devices, rule: { ...rule, window_s: 15 } })).summary, 'ok yes yes');
});

test('offline devices get no health notice if, and only if, people get an alert about each of them', async () => {
  const silence = { ...CO2, id: 'silence', kind: 'absence', absent_s: 300 };
  const offlineSwitch = { ...silence, limit_for: 'all', per_metric: true, scope: { metrics: ['*'] } };
  const rules = { suppressed: new Map(), countsSilence: () => true };
  const isNoticed = async ({ states, ...changes }: Changes): Promise<boolean> => {
    const { report } = await check({
      devices: [{ habit: 'stopped' }, { habit: 'stopped' }],
      states: { rules, isTooNewToMiss: () => false, ...states },
      ...changes,
    });
    assert.match(report.findings.map(({ code, level }) => `${level} ${code}`).join(), /problem devices-offline/);
    return problemsToReport(report.findings, INITIAL_HEALTH_NOTICE_STATE).some(
      ({ code }) => code === 'devices-offline',
    );
  };
  assert.equal(await isNoticed({ extraRule: offlineSwitch }), false);
  assert.equal(await isNoticed({ extraRule: silence }), false);
  const unalerted: Readonly<Record<string, Changes>> = {
    'no absence rule': {},
    'one device of two': { extraRule: { ...silence, scope: { metrics: ['co2'], devices: ['dev-0'] } } },
    'a long wait': { extraRule: { ...silence, absent_s: 86_400 } },
    'an exercise rule': { extraRule: { ...silence, status: 'Exercise' } },
    muted: { extraRule: { ...offlineSwitch, mutes: [MUTE] } },
    'muted for one device': { extraRule: { ...offlineSwitch, mutes: [{ ...MUTE, devices: ['dev-1'] }] } },
    'no route': { extraRule: offlineSwitch, route: { rules: ['co2'] } },
    'no recipient': { extraRule: offlineSwitch, route: { to: { people: ['ben'] } } },
    'a route for some hours': { extraRule: offlineSwitch, route: { schedule: daily('08:00', '10:00') } },
    'no timer': { extraRule: silence, states: { rules: { ...rules, countsSilence: () => false } } },
    cancelled: {
      extraRule: silence,
      states: { rules: { ...rules, suppressed: new Map([['silence', new Set(['dev-0'])]]) } },
    },
    'a value that stopped earlier': {
      extraRule: silence,
      states: { overdue: new Map([['dev-0', [{ metric: 'co2', isPeriodic: true }]]]) },
    },
  };
  for (const [name, changes] of Object.entries(unalerted)) assert.equal(await isNoticed(changes), true, name);
});
