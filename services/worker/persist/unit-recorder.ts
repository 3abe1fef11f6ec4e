import type { Pool } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { saveDescriptions, type MetricDescription } from '../../../control/fleet/metrics/value-units.ts';
import { dependsOnSize, familiarUnitOf } from '../../../core/telemetry/value-unit.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { lacksMigration } from '../../../platform/postgres/missing-migration.ts';

/** Stores the unit that a device states for a metric, or else the familiar unit of its first reading other than zero. */
export class UnitRecorder {
  readonly #database: Pool;
  /** Cleared hourly, which bounds its size, and limits the writes for a device that alternates between two units. */
  readonly #saved = new Set<string>();
  #clearedAtMs = 0;

  constructor(database: Pool) {
    this.#database = database;
  }

  async record(packs: readonly AdmittedPack[]): Promise<void> {
    if (performance.now() - this.#clearedAtMs > HOUR_MS) this.clearCache();
    const unsaved = new Map<string, MetricDescription>();
    for (const pack of packs) {
      for (const [index, stored] of pack.units.entries()) {
        const stated = pack.stated?.[index] ?? undefined;
        if (stated === undefined && !dependsOnSize(stored)) continue;
        const metric = pack.metrics[index] ?? '';
        // The signing key tells a device from an erased one with the same id.
        const key = `${pack.key} ${metric} ${stated ?? stored}`;
        if (this.#saved.has(key) || unsaved.has(key)) continue;
        const unit = stated ?? findFamiliarUnit(pack, index);
        if (unit !== undefined) unsaved.set(key, { device: pack.device, metric, unit, isStated: stated !== undefined });
      }
    }
    try {
      await saveDescriptions(this.#database, [...unsaved.values()]);
      for (const key of unsaved.keys()) this.#saved.add(key);
    } catch (error) {
      if (!lacksMigration(error)) throw error;
    }
  }

  clearCache(): void {
    this.#saved.clear();
    this.#clearedAtMs = performance.now();
  }
}

function findFamiliarUnit({ metrics, units, metric, value }: AdmittedPack, index: number): string | undefined {
  const first = value.find((each, position) => metric[position] === index && typeof each === 'number' && each !== 0);
  return first === undefined
    ? undefined
    : familiarUnitOf(units[index] ?? '', metrics[index] ?? '', Math.abs(Number(first)));
}
