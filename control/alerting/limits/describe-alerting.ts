import type { Pool } from 'pg';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { allowedBand } from '../../../core/detection/rules/allowed-band.ts';
import { isExemption, nearestFirst, type LimitLevel } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceNotFound } from '../../fleet/devices/stored-device.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { mutedUntilField } from '../rules/muted-until.ts';
import { ruleVisibleSql } from '../rules/stored-rule.ts';
import { loadTargetsWithSeries, type TargetWithSeries } from '../rules/watched-devices.ts';
import { findNotified } from './find-notified.ts';
import { loadRulesSelecting, parseRuleRows, SELECT_RULES_SQL, toLimit } from './load-limits.ts';
import { rulesReading, rulesWatching } from './watching-rules.ts';

/** The limits that bear on one metric of a device, the other rules that watch it, and who is notified. */
export async function describeAlerting(
  { database }: DatabaseStore,
  actor: Actor,
  { id, metric }: { readonly id: string; readonly metric: string },
): Promise<Outcome<MetricAlerting>> {
  const [target] = await loadTargetsWithSeries(database, actor.zones, id);
  if (target === undefined) return deviceNotFound(id);
  const selecting = await loadRulesSelecting(database, target);
  const rules = nearestFirst(selecting, metric);
  const limits = rules.map((rule) => toLimit(rule, { metric, device: id }));
  const [nearest] = rules;
  const counts = await countDevices(database, actor, target, metric);
  const others = rulesReading(rulesWatching(selecting, target), metric).filter(
    (rule) => rule.id !== nearest?.id && rule.kind !== 'quorum' && rule.emits === 'alert',
  );
  const unit = target.series.find(({ name }) => name === metric)?.unit ?? null;
  const isAlerting = nearest !== undefined && !isExemption(nearest);
  return successResult({
    limit: limits[0] ?? null,
    levels: [...counts].map(([level, devices]) => ({
      limit_for: level,
      devices,
      limit: limits.find((limit) => limit.limit_for === level) ?? null,
    })),
    other_rules: (await keepVisible(database, actor, others)).map((rule) => ({
      id: rule.id,
      headline: rule.headline,
      band: rule.kind === 'threshold' ? allowedBand([rule], unit) : null,
      duration_s: rule.kind === 'threshold' ? rule.duration_s : null,
      ...mutedUntilField(rule.mutes, id),
    })),
    notified: isAlerting ? await findNotified(database, actor, nearest, target) : null,
  });
}

/** The devices with the metric at each level that the actor sees, the nearest first. */
async function countDevices(database: Pool, actor: Actor, target: TargetWithSeries, metric: string) {
  const count = async (zones: Actor['zones']): Promise<number> => {
    const { rows } = await database.query<{ count: number }>(
      `SELECT count(*)::integer AS count FROM metrics m JOIN devices d ON d.id = m.device_id
       WHERE m.name = $1 AND d.retired_at IS NULL AND ${deviceVisibleSql('$2')}`,
      [metric, zones],
    );
    return rows[0]?.count ?? 0;
  };
  const visibleZones = target.zones.filter((zone) => actor.zones?.includes(zone) ?? true);
  const sites = await database.query<{ id: string }>('SELECT id FROM zones WHERE is_site AND id = ANY($1)', [
    visibleZones,
  ]);
  const counts = new Map<LimitLevel, number>([['device', 1]]);
  if (sites.rows[0] !== undefined) counts.set('site', await count([sites.rows[0].id]));
  return counts.set('all', await count(actor.zones));
}

async function keepVisible(database: Pool, { zones }: Actor, rules: readonly Rule[]): Promise<readonly Rule[]> {
  if (zones === null || rules.length === 0) return rules;
  const { rows } = await database.query<{ definition: unknown }>(
    `${SELECT_RULES_SQL} WHERE r.id = ANY($2) AND ${ruleVisibleSql('$1')} ORDER BY r.id`,
    [zones, rules.map(({ id }) => id)],
  );
  return parseRuleRows(rows);
}
