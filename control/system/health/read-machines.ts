import type { Pool } from 'pg';
import { SERVICE_NAMES } from '../../../contracts/services.ts';
import type { DatabaseLayout, MachineLayout } from '../../../core/health/machine-loss.ts';
import { splitHostList } from '../../../platform/config/host-list.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { sentinelUrlOf, type Redis } from '../../../platform/redis/open-redis.ts';
import { readProcessReports } from '../../../platform/redis/process-report.ts';
import { readRedisLayout } from '../../../platform/redis/read-redis-layout.ts';

const TIMEOUT_MS = 2000;

const countHosts = (url = ''): number => new Set(splitHostList(url).map((each) => URL.parse(each)?.hostname)).size;
const attempt = <T>(work: Promise<T>) => awaitWithTimeout(stretchable(TIMEOUT_MS), work).catch(() => undefined);

/** Undefined if the services run on one machine and neither store's URL names several hosts. Never rejects. */
export async function readMachineLayout(redis: Redis, pool: Pool | undefined): Promise<MachineLayout | undefined> {
  const processes = await attempt(readProcessReports(redis));
  if (processes === undefined) return undefined;
  const urlHosts = countHosts(pool?.options.connectionString);
  const machines = new Set(processes.map(({ machine }) => machine)).size;
  if (Math.max(machines, urlHosts, countHosts(sentinelUrlOf.get(redis))) < 2) return undefined;
  const [servers, database] = await Promise.all([attempt(readRedisLayout(redis)), pool && attempt(readStandbys(pool))]);
  const machinesOf = (name: string) => processes.flatMap(({ service, machine }) => (service === name ? machine : []));
  return {
    services: Object.fromEntries(SERVICE_NAMES.map((name) => [name, machinesOf(name)])),
    waitReplicas: processes.flatMap(({ waitReplicas }) => waitReplicas ?? []),
    redis: servers,
    database: database && { ...database, urlHosts },
  };
}

/** Without pg_read_all_stats, a standby's state is null. Behind Istio's sidecar, every standby has one address. */
async function readStandbys(pool: Pool): Promise<Omit<DatabaseLayout, 'urlHosts'> | undefined> {
  const { rows } = await pool.query<Omit<DatabaseLayout, 'urlHosts'>>(`
    SELECT own AS primary,
      CASE WHEN names = '' OR current_setting('synchronous_commit') IN ('off', 'local') THEN 0
        ELSE coalesce(substring(names FROM '(?i)^\\s*(?:any|first)?\\s*(\\d+)\\s*\\(')::int, 1) END AS synchronous,
      ARRAY(
        SELECT CASE WHEN state IS NULL THEN NULL WHEN client_addr = '127.0.0.6' THEN application_name
          WHEN client_addr IS NULL OR client_addr IN ('127.0.0.1', '::1') THEN own ELSE host(client_addr) END
        FROM pg_stat_replication r
        WHERE coalesce(state, 'streaming') = 'streaming'
          -- A standby that is ahead of its primary has diverged.
          AND coalesce(flush_lsn <= sent_lsn, true)
          AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = r.pid AND slot_type = 'logical')
      ) AS standbys
    FROM coalesce(host(inet_server_addr()), '') own, current_setting('synchronous_standby_names') names`);
  return rows[0];
}
