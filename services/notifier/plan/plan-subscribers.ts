import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alert-transition.ts';
import { strongWithinM, type FeltShaking } from '../../../core/notifications/strong-shaking.ts';
import { nameBasedId } from '../../../platform/crypto/name-based-id.ts';
import { IS_SHARED_MAIL_SERVER } from '../../../control/channels/channel-scope.ts';

/** The farthest that anybody can subscribe to. */
const LARGEST_AREA_M = 500_000;

/** Tells subscribers of earthquakes: those in whose area strong shaking is expected, wherever it began, and once. Answers how many. */
export async function planForSubscribers(database: Pool, transitions: readonly Transition[]): Promise<number> {
  let count = 0;
  for (const transition of transitions) {
    const { status, kind, actor, evidence } = transition;
    if (status !== 'Actual' || kind === 'cleared') continue;
    if (kind === 'cancelled') count += await write(database, transition, await findTold(database, transition));
    else if (actor === 'detection' && evidence.origin !== undefined) {
      count += await write(database, transition, await findReached(database, transition, evidence.origin));
    }
  }
  return count;
}

async function findReached(
  database: Pool,
  { evidence }: Transition,
  origin: NonNullable<Transition['evidence']['origin']>,
): Promise<readonly string[]> {
  const peaks = new Map(evidence.readings.map(({ device, value }) => [device, value]));
  const { rows: devices } = await database.query<{ id: string; lat: number; lon: number }>(
    `SELECT id, ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon FROM devices
     WHERE id = ANY($1) AND position IS NOT NULL AND EXISTS (SELECT FROM subscribers WHERE confirmed_at IS NOT NULL)`,
    [[...peaks.keys()]],
  );
  const felt = devices.map(({ id, lat, lon }): FeltShaking => ({ position: { lat, lon }, peak: peaks.get(id) ?? 0 }));
  const reachM = strongWithinM(origin, origin.depth_m, felt);
  if (reachM === 0) return [];
  const { rows } = await database.query<{ id: string }>(
    `SELECT s.id FROM subscribers s, LATERAL (SELECT ST_SetSRID(ST_MakePoint($1, $2), 4326)::geography AS at) o
     WHERE s.confirmed_at IS NOT NULL AND ST_DWithin(s.position, o.at, $3::float8 + ${LARGEST_AREA_M})
       AND ST_Distance(s.position, o.at) <= $3::float8 + s.radius_m`,
    [origin.lon, origin.lat, reachM],
  );
  return rows.map(({ id }) => `subscriber:${id}`);
}

/** Who was told that it had begun hears that it was false. */
async function findTold(database: Pool, { alert_id: alertId }: Transition): Promise<readonly string[]> {
  const { rows } = await database.query<{ recipient: string }>(
    `SELECT DISTINCT recipient FROM deliveries WHERE alert_id = $1 AND recipient LIKE 'subscriber:%'`,
    [alertId],
  );
  return rows.map(({ recipient }) => recipient);
}

async function write(database: Pool, transition: Transition, recipients: readonly string[]): Promise<number> {
  if (recipients.length === 0) return 0;
  const { alert_id: alertId, version, kind, severity } = transition;
  const word = kind === 'cancelled' ? 'cancelled' : 'told';
  const ids = recipients.map((recipient) => nameBasedId(JSON.stringify(['subscriber', alertId, recipient, word])));
  const { rowCount } = await database.query(
    `INSERT INTO deliveries (id, purpose, alert_id, alert_version, kind, severity, channel_id, next_channels, recipient)
     SELECT t.id, 'alert', $3, $4, $5, $6, c.ids[1], c.ids[2:], t.recipient FROM unnest($1::uuid[], $2::text[]) AS t (id, recipient), (
       SELECT array_agg(id ORDER BY failing_since IS NOT NULL, id) AS ids FROM channels
       WHERE ${IS_SHARED_MAIL_SERVER}) c
     WHERE c.ids IS NOT NULL ON CONFLICT (id) DO NOTHING`,
    [ids, recipients, alertId, version, kind, severity],
  );
  return rowCount ?? 0;
}
