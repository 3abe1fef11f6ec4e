/** Generates installations in which each setting usually has a sensible value, and now and then any other. */
import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import type { ChannelConfiguration } from '../../../control/notifications/channels/configuration.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { uniformAt } from '../../../firmware-sim/random.ts';
import { GAUGES, NOW_MS, type Gauge, type Installation, type Quantity, type SimulatedDevice } from './installation.ts';

const ODD_CHANCE = 0.06;
const SEVERITIES = ['Minor', 'Moderate', 'Severe', 'Extreme'];
const TAGS = ['cold', 'wet'];
const HANDLES = ['ana', 'ben', 'eva'];
const ZONE_LISTS = [['north'], ['south'], ['north', 'south'], ['depot']];
const [SHAKING, EARTHQUAKE] = RULE_TEMPLATES.find(({ id }) => id === 'earthquake')?.rules ?? [];

const MAIL = { kind: 'email', host: 'mail', port: 25, security: 'none', user: null, password: null } as const;
const HOOK = { kind: 'webhook', url: 'https://example.org', token: null } as const;
export const CHANNELS: Readonly<Record<string, ChannelConfiguration>> = {
  mail: { ...MAIL, from: 'a@example.org', to: [] },
  list: { ...MAIL, from: 'a@example.org', to: ['desks@example.org'] },
  push: { kind: 'push', contact: 'mailto:a@example.org', public_key: '', private_key: '' },
  chat: { ...HOOK, preset: 'slack', secrets: [] },
  siren: { ...HOOK, preset: 'standard', secrets: [] },
};

export const VALID_KEY = { not_before_ms: null, not_after_ms: null, revoked_at_ms: null };
export const REVOKED_KEY = { ...VALID_KEY, revoked_at_ms: NOW_MS - 1 };
const EXPIRED_KEY = { ...VALID_KEY, not_after_ms: NOW_MS - 2 };
const FUTURE_KEY = { ...VALID_KEY, not_before_ms: NOW_MS + 86_400_000 };

export const inHours = (hours: number): string => new Date(NOW_MS + hours * 3_600_000).toISOString();
export const scheduleOn = (day: string) => ({
  time_zone: 'UTC',
  windows: [{ days: [day], from: '08:00', to: '18:00' }],
});

class Dice {
  readonly #seed: number;
  #draws: number;

  constructor(seed: number, run: number) {
    this.#seed = seed;
    this.#draws = run * 10_000;
  }

  number(): number {
    return uniformAt(this.#seed, (this.#draws += 1));
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.number() * choices.length)] as T;
  }

  /** At least one of the choices. */
  some<T>(choices: readonly T[]): T[] {
    return [...new Set([this.pick(choices), ...choices.filter(() => this.number() < 0.25)])];
  }

  usually<const T, const U>(usual: T, others: readonly U[], chance = ODD_CHANCE): T | U {
    return this.number() < chance ? this.pick(others) : usual;
  }

  /** For a setting of which an installation has many, such as one per device. */
  nearlyAlways<const T, const U>(usual: T, others: readonly U[]): T | U {
    return this.usually(usual, others, ODD_CHANCE / 3);
  }
}

export function generateInstallation(seed: number, run: number): Installation {
  const dice = new Dice(seed, run);
  // Waveforms take the most time to simulate.
  const isSeismic = dice.number() < 0.04;
  const quantities = isSeismic
    ? ['acceleration' as const]
    : dice.some<Quantity>([...(Object.keys(GAUGES) as Gauge[]), 'door', 'position']);
  const isQuorum = quantities.map(() => isSeismic || dice.number() < 0.3);
  const devices = generateDevices(
    dice,
    quantities,
    isQuorum.includes(true) ? dice.pick([3, 4, 5]) : dice.pick([1, 1, 2, 3]),
  );
  const ids = devices.map(({ id }) => id);
  const rules = quantities
    .flatMap((quantity, index) => generateRules(dice, quantity, isQuorum[index] === true, ids))
    .map((rule) => ruleSchema.parse(JSON.parse(JSON.stringify({ version: 1, ...rule }))));
  const ruleIds = rules.map(({ id }) => id);
  const routes = ['first', 'second', 'third'].slice(0, dice.pick([1, 2, 2, 3])).map((id, index) => ({
    id,
    version: 1,
    reach: dice.nearlyAlways(null, ZONE_LISTS),
    disabled: dice.nearlyAlways(false, [true]),
    // Later routes are for special purposes, so they filter more.
    route: { ...generateRoute(dice, ruleIds, index === 0 ? ODD_CHANCE / 2 : 2 * ODD_CHANCE), all_clear: true },
  }));
  return {
    rules,
    devices,
    routes,
    channels: Object.entries(CHANNELS).map(([id, configuration]) => ({
      id,
      configuration,
      zones: dice.nearlyAlways(null, ZONE_LISTS),
      state: dice.nearlyAlways('working', ['failing', 'disabled']),
    })),
    accounts: HANDLES.map((handle) => ({
      id: handle,
      handle,
      role: dice.pick(['viewer', 'operator', 'admin']),
      zones: dice.usually(null, [...ZONE_LISTS, []]),
      hasEmail: dice.usually(true, [false], 0.12),
      hasPush: dice.usually(true, [false], 0.3),
    })).filter(() => dice.nearlyAlways(true, [false])),
    stoppedMails: dice.usually([], [[{ route: dice.pick(routes).id, account: dice.pick(HANDLES) }]]),
  };
}

function generateDevices(dice: Dice, quantities: readonly Quantity[], count: number): SimulatedDevice[] {
  const isSeismic = quantities.includes('acceleration');
  const intervalS = isSeismic ? dice.usually(1, [8], 0.1) : dice.pick([12, 20, 30]);
  // Health cannot tell the time between readings if a message holds several of each of several metrics.
  const batch = quantities.length === 1 ? dice.usually(1, [3, 6], 0.3) : 1;
  return Array.from({ length: count }, (_, index) => {
    const lon = 0.3 * dice.number() - 0.15;
    const position = { lat: 0.3 * dice.number() - 0.15, lon: dice.usually(lon, [0.25]) };
    const own = dice.nearlyAlways(quantities, [dice.some(quantities)]);
    return {
      id: `dev-${index}`,
      quantities: own,
      batch,
      intervalS: isSeismic ? intervalS : dice.usually(intervalS, [5, 30]),
      position: dice.nearlyAlways(position, [null, { lat: 30, lon }]),
      tags: dice.usually(TAGS, [[], ['cold'], ['Wet']]),
      status: dice.nearlyAlways('Actual', ['Test', 'Exercise']),
      site: dice.usually(null, ['school']),
      owner: dice.usually(null, ['council']),
      habit: dice.usually(
        own.join() === 'door' ? dice.pick(['regular', 'changes']) : 'regular',
        ['volts', 'stopped', 'disabled'],
        0.04,
      ),
      keys: dice.usually(
        [VALID_KEY],
        [[REVOKED_KEY], [EXPIRED_KEY], [REVOKED_KEY, VALID_KEY], [EXPIRED_KEY, FUTURE_KEY]],
        0.03,
      ),
      apiKeys: dice.nearlyAlways([VALID_KEY], [[REVOKED_KEY], [REVOKED_KEY, VALID_KEY]]),
    };
  });
}

function generateRules(dice: Dice, quantity: Quantity, isQuorum: boolean, devices: readonly string[]): object[] {
  const common = (muted: readonly (readonly string[] | undefined)[]) => {
    const period = dice.usually(
      { until: inHours(48) },
      [{ until: inHours(-1) }, { from: inHours(48), until: inHours(50) }],
      0.3,
    );
    return {
      enabled: dice.nearlyAlways(true, [false]),
      status: dice.nearlyAlways('Actual', ['Exercise', 'Test']),
      mutes: dice.usually([], [[{ ...period, devices: dice.pick(muted) }]], 3 * ODD_CHANCE),
      schedule: dice.usually(undefined, [scheduleOn('mon'), scheduleOn('fri')]),
    };
  };
  const condition = generateCondition(dice, quantity);
  const selectors = dice.usually(
    {},
    [{ devices: dice.some(devices) }, { zones: dice.pick(ZONE_LISTS) }, { tags: dice.some(TAGS) }],
    0.15,
  );
  const rule = {
    headline: quantity,
    severity: dice.pick(SEVERITIES),
    ...condition,
    ...common([undefined, dice.some(devices), devices.slice(-3)]),
    id: quantity,
    scope: { ...condition.scope, ...selectors },
    emits: isQuorum ? 'trigger' : 'alert',
  };
  if (!isQuorum) return [rule];
  const quorum =
    quantity === 'acceleration'
      ? EARTHQUAKE
      : {
          kind: 'quorum',
          headline: quantity,
          severity: dice.pick(SEVERITIES),
          k: dice.pick([2, 2, 3]),
          fraction: dice.pick([0, 0.4, 0.7]),
          within_m: dice.usually(100_000, [100]),
          window_s: 120,
          // Health takes an on/off sensor to report each change at once, which simulated ones do not.
          ...(quantity !== 'door' && { window_s: dice.usually(120, [1], 0.2) }),
        };
  return [
    rule,
    { ...quorum, ...common([undefined]), id: `${quantity}-quorum`, triggers: [dice.nearlyAlways(quantity, ['gone'])] },
  ];
}

/** Limits lie between the quantity's normal value and its value during the event, in the unit that the device sends. */
function generateCondition(dice: Dice, quantity: Quantity): { scope?: object; [field: string]: unknown } {
  if (quantity === 'acceleration') return { ...SHAKING };
  const duration_s = dice.usually(0, [20], 0.2);
  if (quantity === 'position')
    return { kind: 'geofence', zone: dice.usually('depot', ['gone']), when: 'inside', duration_s };
  const scope = { metrics: [dice.nearlyAlways(quantity, ['misspelt'])] };
  const above = (limit: number) => ({ when: 'above', limit, clear_limit: limit });
  if (quantity === 'door') return { kind: 'threshold', scope, duration_s, ...above(dice.usually(0.5, [1])) };
  const { sent, normal } = GAUGES[quantity];
  const gauge = { scope, unit: dice.usually(sent, [undefined, undefined, undefined, 'lx'], 0.2) };
  const levels = dice.usually([], [[{ severity: 'Extreme', limit: 3 * normal, clear_limit: 3 * normal }]], 0.2);
  return dice.pick([
    { kind: 'threshold', ...gauge, duration_s, levels, ...above(2 * normal) },
    { kind: 'threshold', ...gauge, duration_s, ...above(normal / 2), when: 'below' },
    { kind: 'rate', ...gauge, duration_s, over_s: dice.pick([2, 10, 30, 30]), ...above(normal / 100) },
    {
      kind: 'deviation',
      ...gauge,
      measure: 'z_score',
      long_s: dice.pick([10, 60, 60]),
      noise_floor: normal / 100,
      ...above(5),
    },
    { kind: 'absence', scope, absent_s: 45 },
  ]);
}

function generateRoute(dice: Dice, rules: readonly string[], chance: number) {
  const audience = () =>
    dice.usually(
      { people: dice.some(HANDLES) },
      [{}, { roles: ['viewer'] }, { roles: ['operator'] }, { roles: ['admin'] }],
      0.2,
    );
  const channels = () => dice.usually(['mail'], [dice.some(Object.keys(CHANNELS))], 0.4);
  const step = (after_s: number) => ({ after_s, to: audience(), channels: dice.pick([undefined, channels()]) });
  const filters = {
    min_severity: dice.usually(undefined, SEVERITIES, chance),
    min_intensity: dice.usually(undefined, [4, 6], chance),
    zones: dice.usually(undefined, ZONE_LISTS, chance),
    rules: dice.usually(undefined, [dice.some(rules), [dice.pick(rules)], [dice.pick([...rules, 'gone'])]], 3 * chance),
    tags: dice.usually(undefined, [dice.some(TAGS)], chance),
    kinds: dice.usually(undefined, [dice.some(['threshold', 'rate', 'quorum'])], chance),
    status: dice.usually(undefined, [['Exercise'], ['Actual', 'Exercise', 'Test']], chance),
    schedule: dice.usually(undefined, [scheduleOn('mon'), scheduleOn('fri')], chance),
    summary_at: dice.usually(undefined, ['17:00'], chance),
  };
  const escalation = dice.usually([], [[step(60)], [step(60)], [step(60), step(120)]], 0.4);
  return notificationRouteSchema.parse({
    ...filters,
    to: audience(),
    channels: channels(),
    every_channel: dice.usually(false, [true], 0.2),
    escalation,
  });
}
