import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { endLostOutages, storeOutage } from '../../../control/alerting/outages/stored-outage.ts';
import type { HealthSnapshot } from '../../../control/system/health/snapshot.ts';
import { findGatewayFault, type GatewayFault } from '../../../core/health/gateways.ts';
import { findWatchedDevices } from '../../../core/health/outage-devices.ts';
import type { FoundOutage, Outage } from '../../../core/health/outage.ts';
import { findOutages } from '../../../core/health/outages.ts';
import { IngestDowntime, OUTAGE_THRESHOLD_US } from '../../../core/telemetry/downtime.ts';
import { Activity } from '../../../platform/lifecycle/ticks.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { execOrThrow } from '../../../platform/redis/exec-or-throw.ts';
import { readIngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { parseAcknowledgements, parseOutage } from '../../../platform/redis/outages.ts';
import { readReportIntervalsUs } from '../../../platform/redis/read-expected-reporting.ts';

interface OutageTrackerContext {
  readonly database: Pool;
  /** A connection without an offline queue, so that commands fail fast. */
  readonly redis: Redis;
  readonly settleMs: number;
  readonly isCoordinator: () => boolean;
}

/** Keeps the coordinator's outages: finds them in each health check, saves them, and adds their acknowledgements. */
export class OutageTracker {
  /** The outages that group alerts. The array and each outage keep their identity while they are unchanged. */
  current: readonly Outage[] = [];
  readonly activity = new Activity();
  readonly #context: OutageTrackerContext;
  readonly #merged = new WeakMap<FoundOutage, { readonly json: string | undefined; readonly outage: Outage }>();
  /** The versions that PostgreSQL has. */
  readonly #stored = new WeakSet<FoundOutage>();
  /** As saved in Redis; undefined while a term is loading them. */
  #found: readonly FoundOutage[] | undefined;
  /** JSON by outage id. */
  #acknowledgements: Readonly<Record<string, string>> = {};
  #mayHaveLost = false;
  #onChange = (): void => undefined;

  constructor(context: OutageTrackerContext) {
    this.#context = context;
  }

  /** Includes Telltale's own. Undefined unless this process coordinates. */
  get found(): readonly FoundOutage[] | undefined {
    return this.#context.isCoordinator() ? this.#found : undefined;
  }

  /** Call before a term's first step, which would otherwise send the members' alerts singly. */
  async load(redis: Redis, onChange: () => void): Promise<void> {
    this.#found = undefined;
    this.#onChange = onChange;
    const [records, answers] = await Promise.all([
      redis.hvals(redisKeys.outages),
      redis.hgetall(redisKeys.outageAcknowledgements),
    ]);
    this.#acknowledgements = answers;
    this.#mayHaveLost = true;
    this.#publish(records.flatMap((json) => parseOutage(json) ?? []).sort((a, b) => a.beganMs - b.beganMs));
  }

  async follow({ model, states, gateways, platform, nowMs }: HealthSnapshot): Promise<void> {
    const { redis, settleMs } = this.#context;
    const before = this.found;
    if (before === undefined || states === undefined) return;
    const [intervalsUs, { outages: gaps, lastBeatUs = Infinity }] = await Promise.all([
      readReportIntervalsUs(redis),
      readIngestUptime(redis),
    ]);
    const isIngestDown = nowMs * 1000 - lastBeatUs > OUTAGE_THRESHOLD_US;
    const downtime = new IngestDowntime(isIngestDown ? [...gaps, [lastBeatUs, Infinity]] : gaps);
    const devices = findWatchedDevices({ model, states, intervalsUs, downtime, nowMs });
    const faults = new Map<string, GatewayFault>();
    for (const gateway of gateways) {
      const fault = findGatewayFault(gateway, states, nowMs);
      if (fault !== undefined) faults.set(gateway.id, fault);
    }
    const isKnown = !platform.some(({ code }) => code === 'database-down');
    await nextTurn();
    const check = {
      devices,
      faults: isKnown ? faults : undefined,
      gaps,
      settleMs,
      nowMs,
      createId: randomUUID,
    };
    let found = before;
    for (found of findOutages(before, check)) await nextTurn();
    const changed = found.filter((outage) => !before.includes(outage));
    const dropped = before.map(({ id }) => id).filter((id) => !found.some((outage) => outage.id === id));
    if (changed.length + dropped.length === 0 || this.found !== before) return;
    const writes = redis.multi();
    for (const outage of changed) writes.hset(redisKeys.outages, outage.id, JSON.stringify(outage));
    for (const id of dropped) writes.hdel(redisKeys.outages, id).hdel(redisKeys.outageAcknowledgements, id);
    await execOrThrow(writes);
    this.#mayHaveLost ||= dropped.length > 0;
    if (this.found === before) this.#publish(found);
  }

  /** Reads acknowledgements, and copies changes to PostgreSQL. Returns whether an outage is open. */
  async sync(): Promise<boolean> {
    const { database, redis } = this.#context;
    const isOpen = this.found?.some(({ endedMs }) => endedMs === undefined) === true;
    if (isOpen) this.#acknowledgements = await redis.hgetall(redisKeys.outageAcknowledgements);
    const { found } = this;
    if (found === undefined) return false;
    if (isOpen) this.#publish(found);
    const ids = found.map(({ id }) => id);
    if (this.#mayHaveLost) await inTransaction(database, (client) => endLostOutages(client, ids));
    this.#mayHaveLost = false;
    for (const outage of found.filter((each) => each.isTentative !== true && !this.#stored.has(each))) {
      await inTransaction(database, (client) => storeOutage(client, outage));
      this.#stored.add(outage);
    }
    return isOpen;
  }

  #publish(found: readonly FoundOutage[]): void {
    this.#found = found;
    this.activity.note();
    const current = found.filter(({ cause }) => cause !== 'telltale').map((outage) => this.#merge(outage));
    if (current.length === this.current.length && current.every((outage, at) => outage === this.current[at])) return;
    this.current = current;
    this.#onChange();
  }

  #merge(found: FoundOutage): Outage {
    const json = this.#acknowledgements[found.id];
    const known = this.#merged.get(found);
    if (known !== undefined && known.json === json) return known.outage;
    const outage = { ...found, ...parseAcknowledgements(json) };
    this.#merged.set(found, { json, outage });
    return outage;
  }
}
