import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { newAccountSchema } from '../../../contracts/operations/account.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import type { DeviceRegistration } from '../../../control/fleet/devices/register-devices.ts';
import { addRoute, changeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../eventually.ts';
import type { TestPlatform } from '../platform.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import type { SetUp } from './set-ups.ts';
import { StagedDevice } from './staged-device.ts';

/** A device is offline after three missed reports, so this also tolerates a stall of four seconds. */
const REPORT_EVERY_MS = 2000;
const KM_PER_DEGREE = 111.2;
/** Far enough that no earthquake of one set-up is felt in another. */
const DEGREES_APART = 6;

const TOO_WARM = {
  kind: 'threshold',
  headline: 'Too warm',
  unit: 'Cel',
  severity: 'Severe',
  when: 'above',
  limit: 8,
  clear_limit: 7,
};
const [SHAKING = {}, EARTHQUAKE = {}] = RULE_TEMPLATES.find(({ id }) => id === 'earthquake-dense')?.rules ?? [];

/** Builds set-ups side by side on one platform, and keeps their devices sending. */
export class Stage implements AsyncDisposable {
  readonly #platform: TestPlatform;
  readonly #stores: { readonly database: Pool; readonly redis: Redis };
  readonly #devices = new Map<SetUp, readonly StagedDevice[]>();
  readonly #running: Promise<void>[] = [];
  #placed = 0;

  constructor(platform: TestPlatform, stores: { readonly database: Pool; readonly redis: Redis }) {
    this.#platform = platform;
    this.#stores = stores;
  }

  /** Devices and rules. */
  async build(setUps: readonly SetUp[]): Promise<void> {
    const registrations: DeviceRegistration[] = [];
    for (const setUp of setUps) registrations.push(...(await this.#place(setUp)));
    await this.#platform.register(async (registry) => {
      await registry.registerDevices(registrations);
      return await registry.applyRules(setUps.flatMap(rulesOf));
    });
    for (const setUp of setUps) this.#running.push(this.#run(setUp));
  }

  /** Accounts and routes, and then what goes wrong later. */
  async route(setUps: readonly SetUp[]): Promise<void> {
    const accounts = { database: this.#stores.database, keyRing: this.#platform.keyRing };
    for (const setUp of setUps) {
      const { id, route = {} } = setUp;
      const account = { handle: id, email: `${id}@example.org`, role: 'operator', zones: null, ...setUp.account };
      valueOf(await addAccount(accounts, ADMIN, newAccountSchema.parse(account)));
      const fields = { id, rules: [id], to: { people: [id] }, channels: ['mail'], ...route };
      if (route !== null) valueOf(await addRoute(this.#stores, ADMIN, newRouteSchema.parse(fields)));
      await this.#change(setUp);
    }
  }

  /** Waits for the last message of each device that dies. Health is no proof of it, as a new device is briefly offline too. */
  async untilDeaths(): Promise<void> {
    const devices = [...this.#devices.values()].flat();
    await eventually(() => assert.ok(!devices.some(({ isDying }) => isDying), 'a device has not died yet'));
  }

  /** The ground shakes, and from now on the fridges are warm. */
  causeEvents(setUps: readonly SetUp[]): void {
    const nowS = Date.now() / 1000;
    for (const device of setUps.flatMap((setUp) => this.#devices.get(setUp) ?? [])) device.eventS = nowS;
  }

  /** Their devices send nothing more. */
  switchOff(setUps: readonly SetUp[]): void {
    for (const setUp of setUps) this.#devices.delete(setUp);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#devices.clear();
    await Promise.all(this.#running);
  }

  /** Creates its zone. Its accelerometers stand in a ring, so that a wave from the centre reaches all at once. */
  async #place(setUp: SetUp): Promise<readonly DeviceRegistration[]> {
    const { id, kind, stations = kind === 'fridge' ? 1 : 6, radiusKm = 10 } = setUp;
    const lon = -176 + DEGREES_APART * this.#placed;
    this.#placed += 1;
    await this.#stores.database.query(
      'INSERT INTO zones (id, name, area, registry_version) VALUES ($1, $1, ST_Multi(ST_MakeEnvelope($2, -2, $3, 2, 4326)), (SELECT version + 1 FROM registry_state))',
      [id, lon - 2, lon + 2],
    );
    const devices = Array.from(
      { length: stations },
      (_, index) => new StagedDevice(`${id}-${index}`, kind, setUp.behaviour?.(index) ?? {}),
    );
    this.#devices.set(setUp, devices);
    return devices.map(({ signer }, index) => {
      const [angle, degrees] = [(2 * Math.PI * index) / stations, radiusKm / KM_PER_DEGREE];
      const position = { lat: degrees * Math.sin(angle), lon: lon + degrees * Math.cos(angle) };
      return { ...signer.registration(), position, tags: [id], ...setUp.registration?.(index) };
    });
  }

  async #change(setUp: SetUp): Promise<void> {
    const { id, later } = setUp;
    const { database } = this.#stores;
    const registry = new Registry(database);
    if (later === 'disable route') valueOf(await changeRoute(this.#stores, ADMIN, id, { disabled: true }));
    if (later === 'delete trigger') valueOf(await deleteRule(this.#stores, ADMIN, `${id}-shaking`));
    if (later === 'disable devices') await registry.disableDevice(`${id}-0`);
    if (later === 'disable account')
      await database.query('UPDATE accounts SET disabled = true WHERE handle = $1', [id]);
    if (later === 'unsubscribe') {
      await database.query(
        'INSERT INTO stopped_mails (route_id, account_id) SELECT $1, id FROM accounts WHERE handle = $1',
        [id],
      );
    }
    if (later !== 'mute rule') return;
    const mutes = [{ until: new Date(Date.now() + 3_600_000).toISOString() }];
    await registry.applyRules(rulesOf(setUp).map((rule) => ({ ...rule, mutes })));
  }

  async #run(setUp: SetUp): Promise<void> {
    const port = Number(new URL(this.#platform.ingestUrl).port);
    for (let devices = this.#devices.get(setUp); devices !== undefined; devices = this.#devices.get(setUp)) {
      // A disabled device is rejected, and ingest may be stopped on purpose.
      await Promise.allSettled([delay(REPORT_EVERY_MS), ...devices.map((device) => device.report(port))]);
    }
  }
}

export function rulesOf({ id, kind, rule, trigger }: SetUp): readonly Rule[] {
  const scopeOf = (...metrics: string[]) => ({ metrics, tags: [id] });
  const definitions =
    kind === 'fridge'
      ? [{ ...TOO_WARM, id, scope: scopeOf('temperature'), ...rule }]
      : [
          { ...SHAKING, id: `${id}-shaking`, scope: scopeOf('acc_x', 'acc_y', 'acc_z'), ...trigger },
          // Strong motion would alert without a quorum, and is no remedy for a broken one.
          { ...EARTHQUAKE, id, triggers: [`${id}-shaking`], strong_motion: undefined, ...rule },
        ];
  return definitions.map((definition) => ruleSchema.parse({ version: 1, ...definition }));
}
