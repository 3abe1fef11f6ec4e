import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { isOutageEscalatedSql, outageLeadersSql } from '../alerts/causes.ts';
import { loadOutages } from '../outages/list-outages.ts';
import { IS_IN_SCOPE_SQL, scopeParams, type FoundIncident, type TimelineScope } from './find-incidents.ts';

interface Leader extends Pick<FoundIncident, 'id' | 'headline' | 'state' | 'severity' | 'status' | 'isEscalated'> {
  readonly outage_id?: string;
}

const SELECT_LEADERS = `SELECT a.*, ${isOutageEscalatedSql('a.outage_id')} AS "isEscalated" FROM (${outageLeadersSql(IS_IN_SCOPE_SQL)}) a`;

/** Stands in for the alerts that a `telltale` outage lacks. */
const GAP = {
  headline: 'Telltale was not watching',
  state: 'cleared',
  severity: 'Severe',
  status: 'Actual',
  isEscalated: false,
} as const;

/** The outages of a period, each as one incident in the lane of its gateway or site. */
export async function findOutages(stores: DatabaseStore, actor: Actor, scope: TimelineScope): Promise<FoundIncident[]> {
  const { rows } = await stores.database.query<Leader>(SELECT_LEADERS, scopeParams(actor, scope));
  const { zone, status } = scope;
  const zones = zone === undefined ? actor.zones : [zone].filter((id) => actor.zones?.includes(id) ?? true);
  const outages = await loadOutages(
    stores,
    { zones },
    `(o.id = ANY($2) OR ($3 AND o.cause = 'telltale')) AND coalesce(o.ended_at, 'infinity') >= $4 AND o.began_at < $5`,
    [
      rows.map((row) => row.outage_id),
      status?.includes(GAP.status) ?? true,
      new Date(scope.fromMs),
      new Date(scope.toMs),
    ],
  );
  return outages.map((outage) => {
    const { cause, subject, ended_at: endedAt } = outage;
    const leader: Leader = rows.find((row) => row.outage_id === outage.id) ?? { ...GAP, id: outage.id };
    const isActive = endedAt === null || leader.state === 'active';
    return {
      ...leader,
      outage,
      concern: 'silence',
      state: isActive ? 'active' : 'cleared',
      lane: { kind: 'rule', outages: true, ...(subject ?? { id: cause, name: cause }), site: null, added_at: null },
      alerts: [],
      startedMs: Date.parse(outage.began_at),
      endedMs: isActive ? null : Date.parse(endedAt),
      endReason: null,
      isUnacknowledged: cause !== 'telltale' && outage.acknowledged === null,
    };
  });
}
