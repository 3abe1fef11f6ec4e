import type { Pool, PoolClient } from 'pg';
import type { WatchedDevices } from '../../../contracts/api/rule-sets.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { isDeviceInRuleScope, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { allowedBand, sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { withOffsets } from '../../fleet/calibrations/list-calibrations.ts';
import { loadActiveRules } from './active-rules.ts';

/** Devices whose latest readings are compared with a draft's limits. This runs after every edit. */
const MAX_CHECKED = 1000;
const MAX_LISTED = 10;

export interface TargetWithSeries extends RuleTargetDevice {
  readonly name: string | null;
  readonly series: readonly (NamedSeries & { readonly isNumber: boolean })[];
}

/** Loads the devices in some zones, or one of them, with all that a rule's scope selects by. Omits retired devices. */
export async function loadTargetsWithSeries(
  database: Pick<PoolClient, 'query'>,
  zones: Actor['zones'],
  id?: string,
): Promise<readonly TargetWithSeries[]> {
  const { rows } = await database.query<TargetWithSeries>(
    `SELECT d.id AS device, d.name, d.tags, ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, d.position::geometry)) AS zones,
       (SELECT coalesce(json_agg(json_build_object('device', d.id, 'metricId', m.metric_id, 'name', m.name, 'unit', m.unit,
          'isNumber', m.is_number IS NOT false) ORDER BY m.metric_id), '[]') FROM metrics m WHERE m.device_id = d.id) AS series
     FROM devices d WHERE d.retired_at IS NULL AND ${deviceVisibleSql('$1')} AND ($2::text IS NULL OR d.id = $2) ORDER BY d.id`,
    [zones, id ?? null],
  );
  return rows;
}

/** The devices in a rule's scope that have sent one of its metrics, each with only those. A quorum has those of its triggers. */
function selectWatched(rule: Rule, all: readonly Rule[], fleet: readonly TargetWithSeries[]): TargetWithSeries[] {
  if (rule.kind === 'quorum') {
    const triggers = all.filter(({ id, kind }) => kind !== 'quorum' && rule.triggers.includes(id));
    const found = triggers.flatMap((trigger) => selectWatched(trigger, all, fleet));
    return [...new Map(found.map((target) => [target.device, target])).values()];
  }
  const metrics = inputMetricsOf(rule);
  return fleet
    .filter((target) => isDeviceInRuleScope(rule, target))
    .map((target) => ({ ...target, series: target.series.filter(({ name }) => metrics.includes(name)) }))
    .filter(({ series }) => series.length > 0 || rule.kind === 'geofence');
}

/** Adds to each rule the number of visible devices that it watches, or would if it were enabled. */
export async function withDeviceCounts(database: Pool, { zones }: Actor, resources: readonly RuleResource[]) {
  const fleet = await loadTargetsWithSeries(database, zones);
  const schema = ignoringUnknownFields(ruleSchema);
  const rules = resources.map(({ definition, version }) => schema.safeParse({ ...definition, version }).data);
  const all = rules.filter((rule) => rule !== undefined);
  return resources.map((resource, index) => {
    const rule = rules[index];
    return rule === undefined ? resource : { ...resource, devices: selectWatched(rule, all, fleet).length };
  });
}

/** Lists the devices that each draft would watch, by rule id: first those that are outside its limits now. */
export async function listWatchedDevices(database: Pool, { zones }: Actor, drafts: readonly Rule[]) {
  const fleet = await loadTargetsWithSeries(database, zones);
  const all = [...(await loadActiveRules(database)), ...drafts];
  const lists = new Map<string, WatchedDevices>();
  for (const rule of drafts) {
    const watched = selectWatched(rule, all, fleet);
    const thresholds = rule.kind === 'threshold' ? [rule] : [];
    const checked = watched.slice(0, thresholds.length > 0 ? MAX_CHECKED : MAX_LISTED);
    const series = checked.flatMap((target) => target.series);
    const readings = await readLatestReadings(database, await withOffsets(database, series));
    const items = new Map(
      checked.map(({ device, name }): [string, WatchedDevices['items'][number]] => [
        device,
        { device, name, latest: null, is_outside: false },
      ]),
    );
    for (const [index, { device, name: metric, unit }] of series.entries()) {
      const [item, { value = null, timeUs = 0 } = {}] = [items.get(device), readings[index]];
      if (item === undefined || item.is_outside || value === null) continue;
      item.is_outside = sideOfBand(value, allowedBand(thresholds, unit)) !== undefined;
      item.latest = { metric, unit, value, at: new Date(timeUs / 1000).toISOString() };
    }
    const sorted = [...items.values()].sort((a, b) => Number(b.is_outside) - Number(a.is_outside));
    lists.set(rule.id, {
      items: sorted.slice(0, MAX_LISTED),
      total: watched.length,
      outside: sorted.filter((item) => item.is_outside).length,
      unchecked: thresholds.length > 0 ? watched.length - checked.length : 0,
    });
  }
  return lists;
}
