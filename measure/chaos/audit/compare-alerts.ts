import { parseTransition, TRANSITION_FIELD } from '../../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { LedgerReading } from '../../../testbed/load/ledger.ts';
import { Counts, sum } from '../../../testbed/report/statistics.ts';
import { PROBE_THRESHOLD, PROBE_METRIC, PROBE_RULE } from '../load/probe-rule.ts';
import { PrimaryClient } from '../../../platform/postgres/primary-client.ts';

export interface AlertAuditResult {
  /** Acknowledged probe readings, each of which must cause a transition. */
  readonly expected: number;
  /** Probe readings with no stored transition. */
  readonly missed: number;
  /** Longest time from a reading to its alert decision, including time queued on the device. */
  readonly slowestS: number;
  /** Longest time from a reading's acknowledgement to its alert decision. */
  readonly slowestAfterAcknowledgementS: number;
}

const COMPARE = `
  SELECT count(*)::int AS expected, count(*) FILTER (WHERE found.transitions = 0)::int AS missed,
         coalesce(extract(epoch FROM max(found.delay)), 0)::float8 AS "slowestS",
         coalesce(max(extract(epoch FROM found.decided_at) - e.acknowledged_ms / 1000), 0)::float8
           AS "slowestAfterAcknowledgementS"
    FROM unnest($1::text[], $2::text[], $3::bigint[], $5::float8[]) AS e (device, kind, time_us, acknowledged_ms)
    CROSS JOIN LATERAL (
      SELECT count(*) AS transitions, max(t.decided_at - t.at) AS delay, max(t.decided_at) AS decided_at
        FROM alerts JOIN alert_transitions AS t ON t.alert_id = alerts.id
       WHERE alerts.rule_id = $4 AND alerts.subject = e.device AND t.kind = e.kind
         AND t.at = timestamptz 'epoch' + e.time_us * interval '1 microsecond') AS found`;

/** Checks in the database that each acknowledged probe reading raised or cleared its alert. */
export async function auditAlerts(databaseUrl: string, readings: readonly LedgerReading[]): Promise<AlertAuditResult> {
  const probes = readings.filter(({ metric }) => metric === PROBE_METRIC);
  const client = new PrimaryClient({ connectionString: databaseUrl, options: '-c TimeZone=UTC' });
  await client.connect();
  try {
    const { rows } = await client.query<AlertAuditResult>(COMPARE, [
      probes.map(({ device }) => device),
      probes.map(({ value }) => (value > PROBE_THRESHOLD ? 'raised' : 'cleared')),
      probes.map(({ timeUs }) => timeUs),
      PROBE_RULE.id,
      probes.map(({ acknowledgedMs = null }) => acknowledgedMs),
    ]);
    if (rows[0] === undefined) throw new Error('an aggregate without a row');
    return rows[0];
  } finally {
    await client.end();
  }
}

/**
 * Checks the alert stream for duplicates. The database cannot reveal them, because duplicates share an id and are
 * stored once.
 * @param after cursor of the last transition before these readings
 */
export async function auditAlertStream(redis: Redis, after: string, readings: readonly LedgerReading[]) {
  const expected = new Set(
    readings
      .filter(({ metric }) => metric === PROBE_METRIC)
      .map(({ device, timeUs, value }) => `${value > PROBE_THRESHOLD ? 'raised' : 'cleared'} ${device} ${timeUs}`),
  );
  const found = new Counts<string>();
  for (const [, fields] of await redis.xrange(redisKeys.alerts, `(${after}`, '+')) {
    const transition = parseTransition(fields[fields.indexOf(TRANSITION_FIELD) + 1] ?? '');
    if (transition?.rule !== PROBE_RULE.id) continue;
    const key = `${transition.kind} ${transition.subject} ${transition.at_us}`;
    found.add(key);
  }
  return {
    /** Duplicate transitions for the same reading, all of which reached subscribers. */
    doubled: sum(found.values()) - found.size,
    /** Transitions for readings that were never acknowledged. */
    unexplained: [...found.keys()].filter((key) => !expected.has(key)).length,
  };
}

/** Returns the cursor of the newest transition. */
export async function readNewestAlertCursor(redis: Redis): Promise<string> {
  const [newest] = await redis.xrevrange(redisKeys.alerts, '+', '-', 'COUNT', 1);
  return newest?.[0] ?? '0-0';
}
