import { readdirSync } from 'node:fs';
import type { Pool } from 'pg';
import { lintRules } from '../../../control/alerting/rules/lint-rules.ts';
import { loadQuorumTriggerRules } from '../../../control/alerting/rules/trigger-sources.ts';
import { recommendEarthquakeFields } from '../../../core/detection/rules/earthquake-fields.ts';
import { isLimit } from '../../../core/detection/rules/exceptions.ts';
import { ruleValidationErrors } from '../../../core/detection/rules/rule-validation.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { describeHosts, splitHostList } from '../../../platform/config/host-list.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { migrationsDirectory } from '../../../platform/postgres/migration-files.ts';
import { closePostgresPool, openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { explainCertificateError, explainFailure, errorMessageOf } from '../../explain-failure.ts';
import { checkArchive, checkChunkStorage, checkStorage } from './storage-check.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { checkUnconfirmedChannels } from './health-check.ts';
import { checkClockOffset } from './clock-check.ts';
import { isProblem, okFinding, problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

const MIN_POSTGRES_VERSION = 15;
const MIGRATE = 'run "telltale migrate" with this DATABASE_URL, or restart "telltale start" with this version';

export interface DatabaseCheckResult {
  readonly findings: readonly DoctorFinding[];
  /** Reads the registry version. Undefined if the schema has not been created. */
  readonly readVersion: (() => Promise<string | undefined>) | undefined;
  /**
   * Checks rules and zones. Undefined if a migration or PostGIS is missing.
   */
  readonly checkRules: (() => Promise<readonly DoctorFinding[]>) | undefined;
  /** The connection pool, if all migrations of this version are applied. */
  readonly usable: Pool | undefined;
  readonly close: () => Promise<void>;
}

export async function checkDatabase(
  url: string | undefined,
  readingsDays: Promise<number | undefined>,
): Promise<DatabaseCheckResult> {
  if (url === undefined) {
    const found = 'no database is configured: no platform is running here, and DATABASE_URL is not set';
    return unreachable(problemFinding('database', found, 'start one with "telltale start", or set DATABASE_URL'));
  }
  const database = openPostgresPool(
    { url, name: 'telltale-doctor', maxConnections: 1 },
    createLogger('doctor', 'silent'),
  );
  const close = (): Promise<void> => closePostgresPool(database);
  try {
    const { rows } = await database.query<{ number: number; version: string }>(
      `SELECT current_setting('server_version_num')::int / 10000 AS number, current_setting('server_version') AS version`,
    );
    const { number = 0, version = '' } = rows[0] ?? {};
    const reachable =
      number >= MIN_POSTGRES_VERSION
        ? okFinding('database', `PostgreSQL is reachable: ${version}`)
        : problemFinding(
            'database',
            `PostgreSQL ${version} is too old`,
            `upgrade to PostgreSQL ${MIN_POSTGRES_VERSION} or newer`,
          );
    const postgis = await checkPostgis(database, number);
    const { findings, isMigrated } = await checkMigrations(database);
    const devices = findings.some(isProblem)
      ? []
      : [
          await checkStorage(database, url, await readingsDays),
          await checkChunkStorage(database),
          ...(await checkArchive(database)),
          ...(await checkUnconfirmedChannels(database)),
        ];
    return {
      findings: [reachable, await checkClock(database), postgis, ...findings, ...devices],
      readVersion: isMigrated ? () => readVersion(database) : undefined,
      checkRules: [postgis, ...findings].some(isProblem)
        ? undefined
        : async () => [...(await checkRules(database)), ...(await checkZones(database))],
      usable: findings.some(isProblem) ? undefined : database,
      close,
    };
  } catch (error) {
    await close();
    return unreachable(explainConnectionFailure(url, error));
  }
}

function unreachable(finding: DoctorFinding): DatabaseCheckResult {
  return {
    findings: [finding],
    readVersion: undefined,
    checkRules: undefined,
    usable: undefined,
    close: () => Promise.resolve(),
  };
}

function explainConnectionFailure(url: string, error: unknown): DoctorFinding {
  const urls = splitHostList(url);
  const where = `${describeHosts(urls)}${URL.parse(urls[0] ?? '')?.pathname ?? ''}`;
  if (error instanceof Error && 'severity' in error) {
    return problemFinding(
      'database',
      `PostgreSQL at ${where} rejected the connection: ${explainFailure(error)}`,
      'correct DATABASE_URL, or fix the error above',
    );
  }
  const reason = error instanceof Error ? errorMessageOf(error) : String(error);
  const certificate = explainCertificateError(error);
  if (certificate !== undefined) {
    return problemFinding(
      'database',
      `the certificate of PostgreSQL at ${where} is not trusted: ${reason}`,
      certificate,
    );
  }
  return problemFinding(
    'database',
    `PostgreSQL at ${where} is unreachable: ${reason}`,
    'start it, or correct DATABASE_URL; while Redis works, it buffers the readings',
  );
}

async function checkClock(database: Pool): Promise<DoctorFinding> {
  const sentMs = Date.now();
  const { rows } = await database.query<{ ms: number }>(
    'SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS ms',
  );
  return checkClockOffset('database-clock', 'the database', {
    serverMs: rows[0]?.ms ?? 0,
    sentMs,
    receivedMs: Date.now(),
  });
}

async function checkPostgis(database: Pool, number: number): Promise<DoctorFinding> {
  const { rows } = await database.query<{ available: string | null; installed: string | null }>(
    `SELECT (SELECT default_version FROM pg_available_extensions WHERE name = 'postgis') AS available,
            (SELECT extversion FROM pg_extension WHERE extname = 'postgis') AS installed`,
  );
  const { available = null, installed = null } = rows[0] ?? {};
  if (installed !== null) return okFinding('postgis', `PostGIS ${installed}`);
  if (available !== null) {
    return problemFinding(
      'postgis',
      'PostGIS is not enabled in this database',
      'run "CREATE EXTENSION postgis" in it as a superuser, then "telltale migrate"',
    );
  }
  return problemFinding(
    'postgis',
    'PostGIS is not installed on the database server',
    `install it there, such as with "apt-get install postgresql-${number}-postgis-3"`,
  );
}

async function checkMigrations(
  database: Pool,
): Promise<{ readonly findings: readonly DoctorFinding[]; readonly isMigrated: boolean }> {
  const expected = readdirSync(migrationsDirectory())
    .filter((file) => file.endsWith('.sql'))
    .map((file) => file.slice(0, -'.sql'.length))
    .sort();
  const { rows } = await database.query<{ there: boolean }>(
    `SELECT to_regclass('schema_migrations') IS NOT NULL AS there`,
  );
  if (rows[0]?.there !== true) {
    return {
      findings: [problemFinding('migrations', 'the database has no Telltale tables', MIGRATE)],
      isMigrated: false,
    };
  }
  const applied = await database.query<{ name: string }>('SELECT name FROM schema_migrations');
  const names = new Set(applied.rows.map(({ name }) => name));
  const missing = expected.filter((name) => !names.has(name));
  const unknown = [...names].filter((name) => !expected.includes(name));
  const findings = [
    ...(missing.length === 0
      ? []
      : [problemFinding('migrations', `migrations are missing: ${missing.join(', ')}`, MIGRATE)]),
    ...(unknown.length === 0
      ? []
      : [
          warningFinding(
            'migrations',
            `the database is from a newer version: ${unknown.join(', ')}`,
            'run the newest version that has run on it, or roll back with that version\'s "telltale migrate --to"',
          ),
        ]),
  ];
  return {
    findings:
      findings.length > 0 ? findings : [okFinding('migrations', `all ${expected.length} migrations are applied`)],
    isMigrated: true,
  };
}

async function readVersion(database: Pool): Promise<string | undefined> {
  const { rows } = await database.query<{ version: string }>('SELECT version::text FROM registry_state');
  return rows[0]?.version;
}

/** Warns about enabled rules that cannot fire or are likely to be misconfigured. */
async function checkRules(database: Pool): Promise<readonly DoctorFinding[]> {
  const { rows } = await database.query<{ id: string; definition: object }>(
    `SELECT id, definition || jsonb_build_object('version', version, 'enabled', enabled) AS definition
     FROM current_rules WHERE enabled ORDER BY id`,
  );
  const rules: Rule[] = [];
  const findings: DoctorFinding[] = [];
  const warn = (id: string, found: string): void => {
    const fix = rules.some((rule) => rule.id === id && isLimit(rule))
      ? 'correct it with "telltale limits set", or remove it with "telltale limits unset"'
      : 'correct it and run "telltale rules apply"';
    findings.push(warningFinding('rules', `rule ${id}: ${found}`, fix));
  };
  for (const { id, definition } of rows) {
    const parsed = ignoringUnknownFields(ruleSchema).safeParse(definition);
    if (!parsed.success) warn(id, 'this version cannot read it, and does not evaluate it');
    else rules.push(parsed.data);
  }
  const inspections = await lintRules(rules, { database }, null);
  for (const rule of rules) {
    for (const { member, detail } of ruleValidationErrors(rule)) warn(rule.id, `${member}: ${detail}`);
    const { errors: misfits = [], warnings: doubts = [] } = inspections.get(rule.id) ?? {};
    for (const each of [...misfits, ...doubts]) warn(rule.id, each);
    if (rule.kind !== 'quorum') continue;
    for (const { found, add } of recommendEarthquakeFields(
      rule,
      await loadQuorumTriggerRules(database, rule, rules, null),
    )) {
      const fix = `add ${add} to it, in the console or with "telltale rules list --json" and "telltale rules apply"`;
      findings.push(warningFinding('rules', `rule ${rule.id}: ${found}`, fix));
    }
  }
  return findings.length > 0
    ? findings
    : [okFinding('rules', `${formatCountWithVerb(rules.length, 'rule')} enabled, with no configuration warnings`)];
}

/** Finds zones that an earlier release stored unsplit across the antimeridian, which swaps their inside and outside. */
async function checkZones(database: Pool): Promise<readonly DoctorFinding[]> {
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM zones
     WHERE ST_XMax(area) - ST_XMin(area) > 180 AND EXISTS (
       SELECT FROM ST_DumpSegments(area) AS edge
       WHERE abs(ST_X(ST_StartPoint(edge.geom)) - ST_X(ST_EndPoint(edge.geom))) BETWEEN 180.000001 AND 359.999999)
     ORDER BY id`,
  );
  return rows.map(({ id }) =>
    warningFinding(
      'zones',
      `zone ${id} goes around the world the long way: if it is meant to lie across 180°, its inside and outside are swapped`,
      'import its file again; zones are now split at the antimeridian',
    ),
  );
}
