import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { writeReport, type HealthReport, type Viewer } from './report.ts';
import { SnapshotReader, type HealthStores, type Snapshot } from './snapshot.ts';

/** A snapshot is reused for a millisecond per device within these bounds, which keeps the cost of any fleet small. */
const MAX_AGE_MS = { least: 500, most: 10_000 };

interface Check {
  readonly snapshot: Promise<Snapshot>;
  /** By viewer. */
  readonly reports: Map<string, Promise<HealthReport>>;
  /** Monotonic time; infinite while it is being read. */
  expiresMs: number;
}

/** The one health model: the API, the public page, `doctor`, metrics and admin notices all read it. */
export class HealthMonitor {
  readonly #stores: HealthStores;
  readonly #reader: SnapshotReader;
  #check: Check | undefined;

  constructor(stores: HealthStores) {
    this.#stores = stores;
    this.#reader = new SnapshotReader(stores);
  }

  /** From a recent snapshot, which all callers share. Never rejects. */
  async report(viewer: Viewer = SYSTEM_ACTOR): Promise<HealthReport> {
    const { snapshot, reports } = this.#current();
    const key = JSON.stringify([viewer.role, viewer.zones]);
    const report = reports.get(key) ?? snapshot.then((read) => writeReport(this.#stores, read, viewer));
    reports.set(key, report);
    return await report;
  }

  async snapshot(): Promise<Snapshot> {
    return await this.#current().snapshot;
  }

  /** The next call reads the stores again. */
  invalidate(): this {
    this.#check = undefined;
    return this;
  }

  #current(): Check {
    if (this.#check !== undefined && performance.now() < this.#check.expiresMs) return this.#check;
    const check: Check = {
      reports: new Map(),
      expiresMs: Infinity,
      snapshot: this.#reader.read().then((snapshot) => {
        const { least, most } = MAX_AGE_MS;
        check.expiresMs = performance.now() + Math.min(most, Math.max(least, snapshot.model.registry.devices.length));
        return snapshot;
      }),
    };
    return (this.#check = check);
  }
}

const monitors = new WeakMap<Redis, HealthMonitor>();

/** The monitor that all users of this Redis connection share, with its parsed registry. */
export function healthOf(stores: HealthStores): HealthMonitor {
  const monitor = monitors.get(stores.redis) ?? new HealthMonitor(stores);
  monitors.set(stores.redis, monitor);
  return monitor;
}
