import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newAccountSchema } from '../../contracts/operations/account.ts';
import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { newRouteSchema, notificationRouteSchema } from '../../contracts/operations/routes.ts';
import type { Transition } from '../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import type { AccountRecord } from '../../control/identity/accounts/stored-account.ts';
import { addChannel, type SavedChannel } from '../../control/notifications/channels/change-channels.ts';
import { addRoute, changeRoute } from '../../control/notifications/routes/change-routes.ts';
import { loadRoutes } from '../../control/notifications/routes/stored-route.ts';
import type { Stores } from '../../control/stores.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { AlertLog, type TransitionRequest } from '../../platform/redis/alert-log/alert-log.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadNotifierConfig } from '../../services/notifier/config.ts';
import { loadApiConfig } from '../../services/api/config.ts';
import { startApi } from '../../services/api/service.ts';
import { LAST_AUDIT_ENTRY_FIELD } from '../../services/notifier/directory/parts.ts';
import { startNotifier } from '../../services/notifier/service.ts';
import { loadRegistryRows } from '../../services/worker/project/registry-source.ts';
import { transitionRequest } from '../../testbed/alerts/alert-requests.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { eventually } from './eventually.ts';
import { FENCE } from './held.ts';
import { NO_DISK_CHECK, type ServiceSettings } from './process.ts';
import { startStoringAlerts } from './storing-alerts.ts';
import { openWorkerStores, type WorkerStores } from './worker-stores.ts';

/** Stores with people, channels and routes, where alerts are told and stored as by a worker. */
export class Notifying implements AsyncDisposable {
  readonly stores: WorkerStores;
  readonly keyRing: KeyRing;
  readonly settings: ServiceSettings;
  readonly #storing: AsyncDisposable;
  readonly #log: AlertLog;
  /** Services of this process. */
  readonly #services: ResourceStack[] = [];
  #causes = 0;

  constructor(stores: WorkerStores, ring: string, storing: AsyncDisposable) {
    this.stores = stores;
    this.keyRing = KeyRing.parse(ring);
    this.#storing = storing;
    this.#log = new AlertLog(stores.redis);
    this.settings = {
      REDIS_URL: stores.server.url,
      DATABASE_URL: stores.databaseUrl,
      TELLTALE_API_KEY_RING: ring,
      TELLTALE_API_PUBLIC_URL: 'https://alerts.example.org',
      TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
    };
  }

  get accounts() {
    return { database: this.stores.database, keyRing: this.keyRing };
  }

  /** In the process of the test. */
  async startNotifier(settings: ServiceSettings = {}, pausesMs: Record<string, number> = {}): Promise<ResourceStack> {
    const log = createLogger('notifier', 'silent');
    const resources = new ResourceStack(log);
    this.#services.push(resources);
    const adminPort = String(await findFreePort());
    const config = loadNotifierConfig({
      ...this.settings,
      ...NO_DISK_CHECK,
      TELLTALE_NOTIFIER_ADMIN_PORT: adminPort,
      // No worker runs here, which admins would be notified of.
      TELLTALE_NOTIFIER_HEALTH_NOTICES: 'false',
      ...settings,
    });
    await startNotifier({ config, log, resources, pausesMs, fail: () => undefined });
    return resources;
  }

  /** In the process of the test, with the console; answers its address. */
  async startApi(settings: ServiceSettings = {}): Promise<string> {
    const log = createLogger('api', 'silent');
    const resources = new ResourceStack(log);
    this.#services.push(resources);
    const port = await findFreePort();
    const config = loadApiConfig({
      REDIS_URL: this.stores.server.url,
      DATABASE_URL: this.stores.databaseUrl,
      TELLTALE_API_KEY_RING: this.settings['TELLTALE_API_KEY_RING'],
      TELLTALE_API_PORT: String(port),
      TELLTALE_API_ADMIN_PORT: String(await findFreePort()),
      TELLTALE_API_TOKENS_DIR: mkdtempSync(join(tmpdir(), 'telltale-api-')),
      // The default port could belong to another installation on this machine.
      TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${await findFreePort()}`,
      TELLTALE_API_PUBLIC_PAGE: 'true',
      ...settings,
    });
    await startApi({ config, log, resources, fail: () => undefined });
    return `http://127.0.0.1:${port}`;
  }

  async addPerson(handle: string, more: object = {}): Promise<AccountRecord> {
    const account = newAccountSchema.parse({
      handle,
      email: `${handle}@example.org`,
      role: 'operator',
      zones: null,
      ...more,
    });
    return valueOf(await addAccount(this.accounts, ADMIN, account));
  }

  async addChannel(channel: object): Promise<SavedChannel> {
    return valueOf(await addChannel(this.accounts, ADMIN, newChannelSchema.parse(channel)));
  }

  async addMailChannel(port: number, more: object = {}): Promise<SavedChannel> {
    const server = { host: '127.0.0.1', port, security: 'none', from: 'alerts@example.org' };
    return await this.addChannel({ kind: 'email', name: 'Mail', ...server, ...more });
  }

  async addRoute(route: object): Promise<void> {
    valueOf(
      await addRoute(this.stores, ADMIN, newRouteSchema.parse({ status: ['Actual', 'Exercise', 'Test'], ...route })),
    );
  }

  async changeRoute(id: string, fields: object): Promise<void> {
    const [stored] = await loadRoutes(this.stores.database, { id });
    valueOf(
      await changeRoute(this.stores, ADMIN, id, {
        route: notificationRouteSchema.parse({ ...stored?.route, ...fields }),
      }),
    );
  }

  /** Copies devices, rules, zones and named places to Redis, as the worker does. Tests also insert them without a new registry version. */
  async projectRegistry(): Promise<void> {
    const { devices, rules, zones, places } = await loadRegistryRows(this.stores.database, '0');
    const write = this.stores.redis.multi();
    for (const [key, records] of [
      [redisKeys.devices, devices],
      [redisKeys.rules, rules],
      [redisKeys.zones, zones],
      [redisKeys.places, places],
    ] as const) {
      for (const [id, record] of records) write.hset(key, id, JSON.stringify(record));
    }
    await write.incr(redisKeys.registryVersion).exec();
  }

  async untilDirectoryIsCurrent(): Promise<void> {
    await untilDirectoryIsCurrent(this.stores);
  }

  /** The next change of an alert. */
  async tell(kind: Transition['kind'], changes: Partial<TransitionRequest['transition']> = {}): Promise<Transition> {
    await this.projectRegistry();
    await this.untilDirectoryIsCurrent();
    return await this.append(kind, changes);
  }

  /** As `tell`, without waiting for any projection. */
  async append(
    kind: Transition['kind'],
    changes: Partial<TransitionRequest['transition']> = {},
    isByMaintenance = false,
  ): Promise<Transition> {
    this.#causes += 1;
    const request = transitionRequest(kind, this.#causes, { status: 'Actual', ...changes });
    const transition = await this.#log.append({ ...request, isByMaintenance }, FENCE);
    if (transition === undefined) throw new Error('the transition has no place in the life of the alert');
    return transition;
  }

  /** Hands an alert over to another rule, and pauses that one's alert by maintenance. Returns what ends the maintenance. */
  async handOverAndPause({ rule: old, subject, zones }: Transition, rule: string): Promise<() => Promise<Transition>> {
    const evidence = { rule_version: 1, readings: [] };
    await this.append('raised', { rule, subject, zones, evidence: { ...evidence, replaces: old } });
    await this.append('cancelled', { rule: old, subject, zones, evidence: { ...evidence, replaced_by: rule } });
    await this.untilStored(await this.append('cancelled', { rule, subject, zones }, true));
    return () => this.append('raised', { rule, subject, zones }, true);
  }

  /** The API reads alerts from PostgreSQL, where transitions are stored in order, some time after `tell` returns. */
  async untilStored({ alert_id: id, version }: Transition): Promise<void> {
    await eventually(async () => {
      const { rows } = await this.stores.database.query('SELECT version FROM alerts WHERE id = $1', [id]);
      assert.deepEqual(rows, [{ version }]);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const service of this.#services) await service.close();
    await this.#storing[Symbol.asyncDispose]();
    await this.stores[Symbol.asyncDispose]();
  }
}

export async function openNotifying(): Promise<Notifying> {
  const stores = await openWorkerStores();
  return new Notifying(stores, KeyRing.createKey('test'), await startStoringAlerts(stores));
}

/** Waits until a running notifier has projected every change of routes, channels and accounts. */
export async function untilDirectoryIsCurrent({ database, redis }: Stores): Promise<void> {
  const { rows } = await database.query<{ hash: string }>('SELECT hash FROM audit_head');
  let heads = rows.map(({ hash }) => hash);
  await eventually(async () => {
    const [seconds] = await redis.time();
    const isRunning = Number(await redis.hget(redisKeys.notifyLease, 'until')) > (Number(seconds) + 1) * 1000;
    if (!isRunning || heads.length === 0) return;
    const projected = await redis.hget(redisKeys.notifyDirectoryVersions, LAST_AUDIT_ENTRY_FIELD);
    if (heads.includes(projected ?? '')) return;
    heads = [...heads, (await database.query<{ hash: string }>('SELECT hash FROM audit_head')).rows[0]?.hash ?? ''];
    assert.fail('the directory is not projected');
  });
}
