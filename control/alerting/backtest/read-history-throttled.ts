import type { RunPack } from '../../../core/detection/engine/detection-run.ts';
import { DELAYED_AFTER_US, LATE_AFTER_US } from '../../../core/telemetry/reading.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { HISTORY_COLUMNS, packsOf, type HistoryRow } from './history-packs.ts';
import { runThrottled, type DatabaseBudget } from './database-budget.ts';
import { MAX_FUTURE_US, type HistoryFilter } from './read-history.ts';

/** Target number of readings per statement, small enough not to block other clients for long. */
const TARGET_ROWS = 2000;
const FIRST_WINDOW_US = 2_000_000;
const MIN_WINDOW_US = 100_000;
const MAX_WINDOW_US = 3_600_000_000;

/** Windows by reading time rather than arrival time, so that each row is scanned once. */
const WINDOW = `
  SELECT m.device_id, m.name, m.unit, r.*
    FROM metrics m
    CROSS JOIN LATERAL (
      SELECT ${HISTORY_COLUMNS}
        FROM readings
       WHERE device_id = m.device_id AND metric_id = m.metric_id
         AND time >= timestamptz 'epoch' + $1::bigint * interval '1 microsecond'
         AND time < timestamptz 'epoch' + $2::bigint * interval '1 microsecond'
         AND received_at >= timestamptz 'epoch' + $3::bigint * interval '1 microsecond'
         AND received_at < timestamptz 'epoch' + $4::bigint * interval '1 microsecond'
         AND (NOT late OR $7)
    ) r
   WHERE (m.name = ANY($5) OR ($6 AND m.unit IN ('lat', 'lon')))
     AND ($8::text[] IS NULL OR EXISTS (SELECT 1 FROM devices d WHERE d.id = m.device_id AND ${deviceVisibleSql('$8')}))`;

/** Like `readHistory`, but in small statements with pauses, for the embedded database's shared session. */
export async function* readHistoryThrottled(
  { database }: DatabaseStore,
  { zones: own }: Actor,
  { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number },
  { metrics, positions, oldestS }: HistoryFilter,
  pace: DatabaseBudget,
): AsyncGenerator<RunPack> {
  const endUs = toUs + MAX_FUTURE_US;
  let atUs = fromUs - DELAYED_AFTER_US - LATE_AFTER_US - Math.ceil(oldestS * 1e6);
  let widthUs = FIRST_WINDOW_US;
  /** Rows held back because a later window may still contain rows that arrived earlier. */
  let buffered: HistoryRow[] = [];
  while (atUs < endUs) {
    const nextUs = Math.min(endUs, Math.round(atUs + widthUs));
    const values = [atUs, nextUs, fromUs, toUs, metrics, positions, oldestS > 0, own];
    const { rows } = await runThrottled(pace, async () => await database.query<HistoryRow>(WINDOW, values));
    buffered.push(...rows);
    atUs = nextUs;
    widthUs = Math.min(MAX_WINDOW_US, Math.max(MIN_WINDOW_US, widthUs * growthOf(rows.length)));
    if (buffered.length > 4 * TARGET_ROWS || atUs >= endUs) {
      const dueUs = atUs >= endUs ? Infinity : atUs - MAX_FUTURE_US;
      yield* packsOf(buffered.filter(({ received_us: us }) => Number(us) < dueUs).sort(byArrival));
      buffered = buffered.filter(({ received_us: us }) => Number(us) >= dueUs);
    }
  }
}

const growthOf = (rows: number): number => Math.min(4, Math.max(0.1, TARGET_ROWS / Math.max(1, rows)));

function byArrival(a: HistoryRow, b: HistoryRow): number {
  return (
    Number(a.received_us) - Number(b.received_us) ||
    compare(a.device_id, b.device_id) ||
    Number(a.time_us) - Number(b.time_us) ||
    compare(a.name, b.name)
  );
}

const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);
