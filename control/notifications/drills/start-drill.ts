import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { DrillReport } from '../../../contracts/api/drills.ts';
import type { NewDrill } from '../../../contracts/operations/drills.ts';
import { successResult } from '../../../core/result.ts';
import { ROLES } from '../../../core/roles.ts';
import { localTimeToUnixMs } from '../../../core/time/local-timestamp.ts';
import { authorNameOf } from '../../alerting/alerts/stored-alert.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { channelVisibleSql } from '../channels/channel-scope.ts';
import { findDrill } from './find-drills.ts';

const NIGHT_FROM_H = 22;
const NIGHT_TO_H = 7;

export const drillAuditSubject = (id: string): string => `drill:${id}`;

/** Starts or schedules a drill. Participants confirm receipt with the token from receipts.ts. */
export async function startDrill(
  { database }: DatabaseStore,
  actor: Actor,
  drill: NewDrill,
): Promise<Outcome<DrillReport>> {
  const { name, time_zone: timeZone, at, lasts_s: lastsS, at_night: atNight, to, channels } = drill;
  const nowMs = Date.now();
  const startsMs = at === undefined ? nowMs : localTimeToUnixMs(at, timeZone);
  if (startsMs < nowMs - 60_000) {
    return fieldErrorOutcome('at', 'is in the past: choose a later time');
  }
  const atNightError = atNight ? undefined : checkNight(startsMs, timeZone);
  if (atNightError !== undefined) return atNightError;
  const id = randomUUID();
  return await changeWithAudit(database, actor, 'operator', async (client) => {
    const usable = await findChannels(client, actor, channels);
    if (usable.length === 0)
      return errorOutcome(
        'no-mail',
        'none of the channels can address individual users: choose an email or web push channel',
      );
    const [starts, ends] = [startsMs, startsMs + lastsS * 1000].map((ms) => new Date(ms));
    await client.query(
      'INSERT INTO drills (id, name, created_by, time_zone, starts_at, ends_at) VALUES ($1, $2, $3, $4, $5, $6)',
      [id, name, authorNameOf(actor), timeZone, starts, ends],
    );
    const { rows } = await client.query<{ account_id: string }>(
      `INSERT INTO drill_people (drill_id, account_id)
       SELECT $1, id FROM accounts WHERE NOT disabled
         AND (handle = ANY($2) OR role = ANY($3)) AND ($4::text[] IS NULL OR zones && $4) RETURNING account_id`,
      [id, to.people, rolesFrom(to.roles), actor.zones],
    );
    if (rows.length === 0)
      return errorOutcome('schema-invalid', 'to matches no account', [
        { pointer: '/to', detail: 'matches no account' },
      ]);
    await client.query(
      `INSERT INTO deliveries (id, purpose, channel_id, next_channels, recipient, about, wanted_at, due_at)
       SELECT gen_random_uuid(), 'drill', $2, $3, 'account:' || account_id, $4, $5, $5 FROM unnest($1::text[]) AS p (account_id)`,
      [rows.map((row) => row.account_id), usable[0], usable.slice(1), JSON.stringify({ drill: id, name }), starts],
    );
    const after = { name, people: rows.length, starts_at: starts?.toISOString(), channels: usable };
    // Read before the commit, after which nothing may fail.
    const report = await findDrill({ database: client }, actor, id);
    if (!report.ok) return report;
    return successResult({
      result: report.value,
      audit: [{ action: 'drill.add', subject: drillAuditSubject(id), before: null, after }],
    });
  }).catch(async (error: unknown) => {
    // The commit may have succeeded before the connection failed, so check.
    const committed = await findDrill({ database }, actor, id);
    if (committed.ok) return committed;
    throw error;
  });
}

export function checkNight(ms: number, timeZone: string): Outcome<never> | undefined {
  const hour = Number(new Intl.DateTimeFormat('en-US', { timeZone, hour: '2-digit', hourCycle: 'h23' }).format(ms));
  if (hour >= NIGHT_TO_H && hour < NIGHT_FROM_H) return undefined;
  const detail = `the drill would start at night, between ${NIGHT_FROM_H}:00 and 0${NIGHT_TO_H}:00 (${timeZone}): confirm that with at_night (--at-night), or choose another time`;
  return errorOutcome('drill-at-night', detail);
}

/** Addressing a role also addresses every more privileged role. */
const rolesFrom = (roles: NewDrill['to']['roles']): readonly string[] =>
  ROLES.slice(Math.min(...roles.map((role) => ROLES.indexOf(role)), ROLES.length));

/** Of the given channels, those that can address individual users; failing ones last. */
async function findChannels(client: PoolClient, { zones }: Actor, ids: readonly string[]): Promise<readonly string[]> {
  const { rows } = await client.query<{ id: string }>(
    `SELECT id FROM channels c WHERE id = ANY($1) AND NOT disabled AND kind IN ('email', 'push')
       AND ${channelVisibleSql('$2')}
     ORDER BY failing_since IS NOT NULL, array_position($1, id)`,
    [ids, zones],
  );
  return rows.map(({ id }) => id);
}
