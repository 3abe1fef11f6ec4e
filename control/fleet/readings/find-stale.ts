import { isStale, type StaleLimits } from '../../../core/telemetry/stale.ts';
import { STALE_LIMIT_COLUMNS } from '../../../platform/postgres/readings/stale-sql.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { FleetPresence } from '../devices/presence.ts';

/** A series, and the time of its newest reading. */
interface ShownValue {
  readonly device: string;
  readonly name: string;
  readonly at: string | null;
}

const SELECT_LIMITS = `
  SELECT m.device_id AS device, m.name, ${STALE_LIMIT_COLUMNS}
  FROM metrics m JOIN devices d ON d.id = m.device_id WHERE m.device_id = ANY($1)`;

type LimitsRow = StaleLimits & Pick<ShownValue, 'device' | 'name'>;

/** Whether each value is stale. A series without a reading is. */
export async function findStale(
  { database }: DatabaseStore,
  fleet: FleetPresence,
  values: readonly ShownValue[],
): Promise<boolean[]> {
  if (values.length === 0) return [];
  const { rows } = await database.query<LimitsRow>(SELECT_LIMITS, [[...new Set(values.map(({ device }) => device))]]);
  const limitsBySeries = new Map(rows.map((row) => [`${row.device} ${row.name}`, row]));
  const nowUs = Date.now() * 1000;
  return values.map(({ device, name, at }) => {
    const limits = limitsBySeries.get(`${device} ${name}`);
    if (limits === undefined || at === null) return true;
    return isStale(limits, Date.parse(at) * 1000, fleet.find(device)?.newestUs, nowUs);
  });
}
