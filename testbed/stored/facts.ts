/** What people had when a release stopped. Each fact is what they gave to the release, or what the release answered. */
import type { Pool } from 'pg';
import type { ApiClient } from '../stack/api-client.ts';
import type { ReceivedRequest } from './outside-world.ts';
import type { SensorCredentials, SentReading, Series } from './sensor.ts';

/** A test opens a set this long after the release has stopped. */
export const DOWNTIME_S = 45;

export interface Facts {
  /** By the recording's clock, in Unix milliseconds. */
  stoppedMs: number;
  readonly sensors: Record<string, SensorCredentials>;
  /** All that ingest has acknowledged to these sensors. The last ones are only in the log. */
  readonly readings: SentReading[];
  rows: Readonly<Record<string, number>>;
  alerts: readonly StoredAlert[];
  /** The API's answer by path. Release 0.1.0 has no API, so it has the rules and devices that it was given. */
  readonly answers: Record<string, unknown>;
  /** The readings that end each active alert of a device. */
  readonly recoveries: { readonly rule: string; readonly device: string; readonly series: readonly Series[] }[];
  /** The rules that have no alert yet, but must raise one from the log or from a checkpoint. */
  readonly dueRules: string[];
  deadLetters: number;
  logins?: Logins;
  /** By channel: a text in its requests that only its sealed fields have. */
  readonly channelSecrets: Record<string, string>;
  /** The signing secret of the channel `siren`. */
  webhookSecret?: string;
  gateway?: GatewayFacts;
}

export interface Logins {
  readonly admin: { readonly access_token: string; readonly refresh_token: string };
  readonly operator: {
    readonly email: string;
    readonly password: string;
    readonly secondFactor: string;
    readonly apiToken: string;
  };
}

export interface GatewayFacts {
  /** Every round posts these, so that each series has one value. */
  readonly messages: readonly (readonly [path: string, body: string])[];
  /** What the platform had stored. */
  readonly series: readonly GatewaySeries[];
  /** What the gateway tried to send to the stopped platform, after the first round in its queue. */
  readonly requests: readonly ReceivedRequest[];
}

interface GatewaySeries {
  readonly device: string;
  readonly metric: string;
  readonly unit: string | null;
  readonly value: number;
  readonly count: number;
}

export interface StoredAlert {
  readonly id: string;
  readonly rule: string;
  readonly subject: string;
  readonly state: string;
  readonly severity: string;
  readonly headline: string;
  readonly raised: string;
  readonly acknowledgedBy: string | null;
}

export async function loadAlerts(database: Pool): Promise<readonly StoredAlert[]> {
  const { rows } = await database.query<StoredAlert>(
    `SELECT id, rule_id AS rule, subject, state, severity, headline, extract(epoch FROM raised_at)::text AS raised,
       acknowledged_by AS "acknowledgedBy" FROM alerts ORDER BY id`,
  );
  return rows;
}

/** A partition counts towards its table. */
export async function countRows(database: Pool): Promise<Readonly<Record<string, number>>> {
  const { rows: tables } = await database.query<{ name: string }>(
    `SELECT relname AS name FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p')
       AND NOT relispartition AND relname <> 'spatial_ref_sys' ORDER BY 1`,
  );
  const counts = tables.map(({ name }) => `(SELECT count(*)::int FROM ${name}) AS ${name}`);
  return (await database.query<Record<string, number>>(`SELECT ${counts.join()}`)).rows[0] ?? {};
}

export async function loadGatewaySeries(database: Pool): Promise<readonly GatewaySeries[]> {
  const { rows } = await database.query<GatewaySeries>(
    `SELECT device_id AS device, name AS metric, unit, value, count(*)::int AS count
     FROM all_readings JOIN metrics USING (device_id, metric_id)
     WHERE device_id IN (SELECT device_id FROM gateway_devices) GROUP BY 1, 2, 3, 4 ORDER BY 1, 2, 3, 4`,
  );
  return rows;
}

/** A list comes with the items of all its pages. */
export async function readAnswer(api: ApiClient, path: string): Promise<object> {
  type Page = { readonly items?: readonly unknown[]; readonly next?: string | null };
  const { next: second, ...answer } = await api.call<Page>('GET', path);
  if (answer.items === undefined) return answer;
  const items = [...answer.items];
  for (let next = second; typeof next === 'string';) {
    const page = await api.call<Page>(
      'GET',
      `${path}${path.includes('?') ? '&' : '?'}after=${encodeURIComponent(next)}`,
    );
    items.push(...(page.items ?? []));
    next = page.next;
  }
  return { ...answer, items };
}
