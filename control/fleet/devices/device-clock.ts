import type { Clock } from '../../../contracts/api/devices.ts';
import { accept } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DeviceDetailStores } from './describe-device.ts';
import { deviceNotFound } from './stored-device.ts';

interface ClockRow {
  readonly offset_ms: number | null;
  readonly samples_ms: readonly number[] | null;
  readonly updated_at: Date | null;
  readonly zones: readonly string[];
  readonly tags: readonly string[];
  readonly metrics: readonly string[];
}

/** Returns a device's clock offset and the tightest tolerance of the rules that apply to it. */
export async function describeDeviceClock(
  { database, rules }: DeviceDetailStores,
  actor: Actor,
  id: string,
): Promise<Outcome<Clock>> {
  const { rows } = await database.query<ClockRow>(
    `SELECT c.offset_ms, c.samples_ms, c.updated_at, d.tags,
       ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, d.position::geometry)) AS zones,
       ARRAY(SELECT name FROM metrics m WHERE m.device_id = d.id) AS metrics
     FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id WHERE d.id = $1 AND ${deviceVisibleSql('$2')}`,
    [id, actor.zones],
  );
  const [clock] = rows;
  if (clock === undefined) return deviceNotFound(id);
  const { zones, tags, metrics, samples_ms: samples, updated_at: updatedAt } = clock;
  const { quorums } = await rules.applicableTo({ device: id, zones, tags }, metrics);
  const tolerances = quorums.map(({ clock_uncertainty_s: seconds }) => seconds * 1000);
  const at = updatedAt?.toISOString() ?? null;
  return accept({
    behind_ms: clock.offset_ms,
    samples: (samples ?? []).map((behind, index, all) => ({
      behind_ms: behind,
      at: index === all.length - 1 ? at : null,
    })),
    updated_at: at,
    tolerance_ms: tolerances.length === 0 ? null : Math.min(...tolerances),
  });
}
