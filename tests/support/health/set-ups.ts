import { sweep } from '../sweeps.ts';
import type { Behaviour } from './staged-device.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * A working installation with changes. Each has a zone, devices, rules, an account and a route of its own, all named by its id:
 * a fridge with a threshold rule, or six accelerometers with the template for dense networks.
 */
export interface SetUp {
  readonly id: string;
  readonly kind: 'fridge' | 'earthquake';
  /** The finding that explains why nobody is notified; absent for a healthy set-up. */
  readonly finding?: string;
  readonly rule?: Fields;
  readonly trigger?: Fields;
  /** Null for none. */
  readonly route?: Fields | null;
  readonly account?: Fields;
  readonly stations?: number;
  readonly radiusKm?: number;
  /** By the device's index. */
  readonly registration?: (index: number) => Fields;
  readonly behaviour?: (index: number) => Behaviour;
  /** What happens once all of it exists. */
  readonly later?:
    | 'disable account'
    | 'disable route'
    | 'disable devices'
    | 'delete trigger'
    | 'mute rule'
    | 'unsubscribe';
}

const inDays = (days: number): string =>
  new Date(Date.now() + days * 86_400_000)
    .toLocaleDateString('en-US', { weekday: 'short', timeZone: 'UTC' })
    .toLowerCase();

/**
 * Six streaming accelerometers cost more than all fridges together, so the sample has one healthy network and one broken
 * one. `unit/core/health/quorum-network` and `unit/core/health/rules` have the findings of the others.
 */
function choose(setUps: readonly SetUp[]): readonly SetUp[] {
  const sample = setUps.filter(({ id, kind }) => kind === 'fridge' || id === 'town' || id === 'one-owner');
  return sweep({ sample, whole: setUps });
}

export const HEALTHY = choose([
  { id: 'fridge', kind: 'fridge' },
  {
    id: 'kelvin',
    kind: 'fridge',
    behaviour: () => ({ record: (isHot) => ({ n: 'temperature', u: 'K', v: isHot ? 303 : 277 }) }),
  },
  { id: 'siren', kind: 'fridge', route: { channels: ['hook'], to: {} } },
  { id: 'own-zone', kind: 'fridge', account: { zones: ['own-zone'] }, route: { zones: ['own-zone'] } },
  { id: 'fallback', kind: 'fridge', account: { email: undefined }, route: { channels: ['mail', 'hook'] } },
  { id: 'town', kind: 'earthquake' },
  { id: 'four-owners', kind: 'earthquake', registration: (index) => ({ owner: `owner-${index % 4}` }) },
  // Only differences between clocks matter.
  { id: 'same-offset', kind: 'earthquake', behaviour: () => ({ aheadS: 0.25 }) },
]);

const SKEWS_S = [0, 4.5, 9, 2, 7, 12];

export const BROKEN = choose([
  { id: 'one-owner', kind: 'earthquake', finding: 'shared-votes', registration: () => ({ owner: 'council' }) },
  {
    id: 'two-sites',
    kind: 'earthquake',
    finding: 'shared-votes',
    registration: (index) => ({ site: `site-${index % 2}` }),
  },
  {
    id: 'clocks',
    kind: 'earthquake',
    finding: 'voter-clocks',
    behaviour: (index) => ({ aheadS: SKEWS_S[index] ?? 0 }),
  },
  { id: 'three-online', kind: 'earthquake', finding: 'voters-offline', behaviour: (index) => ({ dies: index >= 3 }) },
  { id: 'three-sensors', kind: 'earthquake', finding: 'too-few-sensors', stations: 3 },
  { id: 'no-positions', kind: 'earthquake', finding: 'too-few-sensors', registration: () => ({ position: null }) },
  { id: 'far-apart', kind: 'earthquake', finding: 'too-far-apart', radiusKm: 100 },
  { id: 'stuck', kind: 'earthquake', finding: 'voters-faulty', behaviour: (index) => ({ isStuck: index >= 3 }) },
  { id: 'two-axes', kind: 'earthquake', finding: 'voters-faulty', behaviour: () => ({ axes: ['acc_x', 'acc_y'] }) },
  { id: 'pga-only', kind: 'earthquake', finding: 'no-devices', behaviour: () => ({ axes: ['pga'] }) },
  { id: 'simulated', kind: 'earthquake', finding: 'only-simulated', registration: () => ({ status: 'Exercise' }) },
  { id: 'trigger-deleted', kind: 'earthquake', finding: 'trigger-missing', later: 'delete trigger' },
  { id: 'trigger-off', kind: 'earthquake', finding: 'trigger-missing', trigger: { enabled: false } },
  {
    id: 'other-metric',
    kind: 'fridge',
    finding: 'no-devices',
    behaviour: () => ({ record: (isHot) => ({ n: 'temp', u: 'Cel', v: isHot ? 30 : 4 }) }),
  },
  {
    id: 'other-unit',
    kind: 'fridge',
    finding: 'unit-mismatch',
    behaviour: () => ({ record: (isHot) => ({ n: 'temperature', u: 'V', v: isHot ? 30 : 4 }) }),
  },
  {
    id: 'text-values',
    kind: 'fridge',
    finding: 'readings-skipped',
    behaviour: () => ({ record: (isHot) => ({ n: 'temperature', vs: isHot ? '30' : '4' }) }),
  },
  { id: 'other-tag', kind: 'fridge', finding: 'no-devices', registration: () => ({ tags: ['untagged'] }) },
  { id: 'dead-fridge', kind: 'fridge', finding: 'devices-offline', behaviour: () => ({ dies: true }) },
  { id: 'disabled-fridge', kind: 'fridge', finding: 'devices-disabled', later: 'disable devices' },
  { id: 'muted', kind: 'fridge', finding: 'rule-muted', later: 'mute rule' },
  { id: 'no-route', kind: 'fridge', finding: 'no-route', route: null },
  { id: 'route-off', kind: 'fridge', finding: 'no-route', later: 'disable route' },
  { id: 'misspelt', kind: 'fridge', finding: 'no-route', route: { rules: ['mispelt'] } },
  {
    id: 'too-minor',
    kind: 'fridge',
    finding: 'no-route',
    rule: { severity: 'Minor' },
    route: { min_severity: 'Moderate' },
  },
  { id: 'other-zone', kind: 'fridge', finding: 'no-route', route: { zones: ['fridge'] } },
  { id: 'drills-only', kind: 'fridge', finding: 'no-route', route: { status: ['Exercise'] } },
  { id: 'nobody', kind: 'fridge', finding: 'no-recipient', route: { to: {} } },
  { id: 'no-address', kind: 'fridge', finding: 'no-recipient', account: { email: undefined } },
  { id: 'no-zones', kind: 'fridge', finding: 'no-recipient', account: { zones: [] } },
  { id: 'account-off', kind: 'fridge', finding: 'no-recipient', later: 'disable account' },
  { id: 'unsubscribed', kind: 'fridge', finding: 'no-recipient', later: 'unsubscribe' },
  { id: 'dead-server', kind: 'fridge', finding: 'channels-failing', route: { channels: ['dead-mail'] } },
  { id: 'dead-siren', kind: 'fridge', finding: 'channels-failing', route: { channels: ['dead-hook'], to: {} } },
  {
    id: 'after-hours',
    kind: 'fridge',
    finding: 'routes-closed',
    route: { schedule: { time_zone: 'UTC', windows: [{ days: [inDays(3)], from: '08:00', to: '09:00' }] } },
  },
]);
