import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import type { PushPreferences } from '../../../contracts/residents/push-subscriber.ts';
import { residentSettingsSchema } from '../../../contracts/residents/settings.ts';
import { emailSealContext } from '../../../control/identity/accounts/stored-account.ts';
import { subscriberSealContext } from '../../../control/notifications/subscribers/subscriptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { NamedPlace } from '../../../core/places/place.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { nameBasedUuid } from '../../../platform/crypto/name-based-uuid.ts';
import { subscriberPartitionOf } from '../../../services/notifier/directory/parts.ts';
import type { ZoneShape } from '../../../services/notifier/directory/registry-cache.ts';
import { browser } from '../channels/providers.ts';
import { channelOf } from '../channels/senders.ts';

/** Who can be told. Records are keyed by id. */
export interface Installation {
  readonly rules: readonly Rule[];
  readonly zones: ReadonlyMap<string, ZoneShape>;
  readonly places: readonly NamedPlace[];
  readonly devices: Readonly<Record<string, { name: string; position: Position; zones: readonly string[] }>>;
  /** Bodies of `POST /v1/channels` and `POST /v1/routes`. */
  readonly channels: Readonly<Record<string, object>>;
  readonly routes: Readonly<Record<string, object>>;
  readonly staff: Readonly<Record<string, { language: string; zones: readonly string[] | null }>>;
  readonly subscribers: Readonly<Record<string, PushPreferences>>;
  /** Phones with push from the public page. */
  readonly residents: Readonly<Record<string, PushPreferences>>;
}

const keyRing = KeyRing.parse(`test:${Buffer.alloc(32, 7).toString('base64')}`);
const UNITS = new Map([['temperature', 'Cel']]);

function toAccount([handle, fields]: [string, Installation['staff'][string]]) {
  const id = nameBasedUuid(handle);
  const subscription = JSON.stringify({ endpoint: `https://push.example.org/${handle}`, keys: browser.keys });
  const sealed = keyRing.seal(subscription, { table: 'push_subscriptions', column: 'sealed', row: id });
  const email = keyRing.seal(`${handle}@example.org`, emailSealContext(id));
  return { id, handle, role: 'operator', email_sealed: email, push: [{ id, sealed }], ...fields };
}

function toSubscriber([name, { min_intensity: minimum, ...fields }]: [string, PushPreferences]) {
  const id = nameBasedUuid(name);
  const email = keyRing.seal(`${name}@example.org`, subscriberSealContext(id));
  // The lowest minimum stands for a subscriber who chose a radius instead.
  const area = { radiusM: 20_000, minIntensity: minimum > 3 ? minimum : null };
  return { id, email_sealed: email, time_zone: 'America/Mexico_City', confirmedMs: 0, ...area, ...fields };
}

const byId = <T extends { readonly id: string }>(rows: readonly T[]) => new Map(rows.map((row) => [row.id, row]));
const pick = <T>(all: ReadonlyMap<string, T>, ids: readonly string[]) =>
  new Map([...all].filter(([id]) => ids.includes(id)));

/** The directory and the registry in memory, as the notifier has them once it has read Redis. */
export function loadInstallation(installation: Installation) {
  const { zones, places, rules } = installation;
  const subscribers = Object.entries(installation.subscribers).map(toSubscriber);
  const partitions = new Map<string, typeof subscribers>();
  for (const subscriber of subscribers) {
    const name = subscriberPartitionOf(subscriber.id);
    partitions.set(name, [...(partitions.get(name) ?? []), subscriber]);
  }
  const routes = Object.entries(installation.routes).map(([id, fields]) => {
    const route = notificationRouteSchema.parse({ name: id, all_clear: true, ...fields });
    return { id, route, reach: null, disabled: false, version: 1 };
  });
  const devices = byId(Object.entries(installation.devices).map(([id, rest]) => ({ id, metrics: UNITS, ...rest })));
  const directory = {
    revision: '1',
    routes: byId(routes),
    channels: byId(Object.entries(installation.channels).map(([id, body]) => ({ ...channelOf(body), id }))),
    accounts: byId(Object.entries(installation.staff).map(toAccount)),
    subscribers: partitions,
    findSubscriber: (id: string) => subscribers.find((subscriber) => subscriber.id === id),
    stoppedMails: new Set(),
    deviceTags: new Map(),
    deviceGateways: new Map(),
    causes: new Map(),
  };
  const registry = {
    rules: new Map(rules.map((rule) => [rule.id, { definition: rule, rule }])),
    mutes: new Map(),
    places,
    settings: residentSettingsSchema.parse({ mode: 'on', instructions: 'Meet at the square.' }),
    refresh: () => undefined,
    readDevices: (ids: readonly string[]) => pick(devices, ids),
    readZoneNames: (ids: readonly string[]) => new Map(ids.map((id) => [id, zones.get(id)?.name])),
    listings: new Map(),
    readZoneShapes: (ids: readonly string[]) => pick(zones, ids),
    peekZoneShape: (id: string) => zones.get(id),
  };
  return { directory, registry, keyRing };
}
