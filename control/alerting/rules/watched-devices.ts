import type { Pool, PoolClient } from 'pg';
import type { SkippedDevice, WatchedDevices } from '../../../contracts/api/rule-sets.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { isDeviceInRuleScope, type RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import type { InputReading } from '../../../core/detection/formula/input-reading.ts';
import { formulaOutcomeAt } from '../../../core/detection/formula/outcome.ts';
import { programOf } from '../../../core/detection/formula/program.ts';
import { classifyAgainstLimits } from '../../../core/detection/state/hysteresis.ts';
import { allowedBand, sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { resolveDrafts, withExceptions, type Resolved } from '../../../core/detection/rules/exceptions.ts';
import { hasEveryInput, needsEveryInput } from '../../../core/detection/rules/formula-inputs.ts';
import { isOfflineSwitch } from '../../../core/detection/rules/rule-metrics.ts';
import { hasTrait } from '../../../core/detection/rules/rule-kinds.ts';
import { ruleSchema, type DeviceRule, type FormulaRule, type Rule } from '../../../core/detection/rules/rule.ts';
import { skipReasonOf } from '../../../core/detection/rules/skip-reason.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { readLatestReadings, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { loadDisplayUnits } from '../../fleet/metrics/value-units.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';
import { loadActiveRules } from './active-rules.ts';
import { deviceZonesSql } from '../../fleet/zones/device-in-zone.ts';

/** Devices whose latest readings are compared with a draft's limits. This runs after every edit. */
const MAX_CHECKED = 1000;
const MAX_LISTED = 10;

export interface TargetWithSeries extends RuleTargetDevice {
  readonly name: string | null;
  readonly series: readonly (NamedSeries & { readonly isNumber: boolean; readonly isText?: boolean })[];
}

/** Loads the devices in some zones, or one of them, with all that a rule's scope selects by. Omits retired devices. */
export async function loadTargetsWithSeries(
  database: Pick<PoolClient, 'query'>,
  zones: Actor['zones'],
  id?: string,
): Promise<readonly TargetWithSeries[]> {
  const { rows } = await database.query<TargetWithSeries>(
    `SELECT d.id AS device, d.name, d.tags, ${deviceZonesSql()} AS zones,
       (SELECT coalesce(json_agg(json_build_object('device', d.id, 'metricId', m.metric_id, 'name', m.name, 'unit', m.unit,
          'isNumber', m.is_number IS NOT false) ORDER BY m.metric_id), '[]') FROM metrics m WHERE m.device_id = d.id) AS series
     FROM devices d WHERE d.retired_at IS NULL AND ${deviceVisibleSql('$1')} AND ($2::text IS NULL OR d.id = $2) ORDER BY d.id`,
    [zones, id ?? null],
  );
  return rows;
}

/**
 * Marks the series that send texts, among those that the rules compare. Only a reading tells a text from a boolean, so
 * at most `MAX_CHECKED` are looked up.
 */
async function withTextsMarked(database: Pool, fleet: readonly TargetWithSeries[], rules: readonly Rule[]) {
  const compared = new Set(rules.filter((rule) => hasTrait(rule, 'hasLimit')).flatMap(inputMetricsOf));
  const candidates = fleet
    .flatMap(({ series }) => series.filter(({ name, isNumber }) => !isNumber && compared.has(name)))
    .slice(0, MAX_CHECKED);
  const latest = await readLatestReadings(database, await loadSeriesAs(database, candidates, 'stored'));
  const texts = new Set(candidates.filter((_, index) => typeof latest[index]?.value === 'string'));
  if (texts.size === 0) return fleet;
  return fleet.map((target) => ({
    ...target,
    series: target.series.map((each) => ({ ...each, isText: texts.has(each) })),
  }));
}

interface Selection {
  /** Each has only the series that the rule reads. */
  readonly watched: readonly TargetWithSeries[];
  readonly skipped: readonly SkippedDevice[];
}

/** Separates the devices that a rule watches from those whose readings it cannot use. A quorum has those of its triggers. */
function selectDevices(rule: Resolved, all: readonly Resolved[], fleet: readonly TargetWithSeries[]): Selection {
  if (rule.kind === 'quorum') {
    const triggers = all.filter(({ id, kind }) => kind !== 'quorum' && rule.triggers.includes(id));
    const found = triggers.map((trigger) => selectDevices(trigger, all, fleet));
    const watched = new Map(found.flatMap((each) => each.watched).map((target) => [target.device, target]));
    const skipped = new Map(found.flatMap((each) => each.skipped).map((target) => [target.device, target]));
    return {
      watched: [...watched.values()],
      skipped: [...skipped.values()].filter(({ device }) => !watched.has(device)),
    };
  }
  const watched: TargetWithSeries[] = [];
  const skipped: SkippedDevice[] = [];
  const needsEverySeries = rule.kind === 'formula' && needsEveryInput(rule);
  for (const target of selectSending(rule, fleet)) {
    const series = target.series.filter((each) => skipReasonOf(rule, each) === undefined);
    const unusable = target.series.find((each) => !series.includes(each));
    const reason = unusable && skipReasonOf(rule, unusable);
    if (unusable && reason && (series.length === 0 || needsEverySeries)) {
      skipped.push({ device: target.device, name: target.name, metric: unusable.name, unit: unusable.unit, reason });
    } else watched.push({ ...target, series });
  }
  return { watched, skipped };
}

/** The devices in a rule's scope that have sent one of its metrics, each with only those. */
function selectSending(rule: Resolved<DeviceRule>, fleet: readonly TargetWithSeries[]): TargetWithSeries[] {
  if (isOfflineSwitch(rule)) {
    const heard = fleet.filter((target) => target.series.length > 0 && isDeviceInRuleScope(rule, target));
    return heard.map((target) => ({ ...target, series: [] }));
  }
  const metrics = inputMetricsOf(rule);
  return fleet
    .filter((target) => isDeviceInRuleScope(rule, target))
    .map((target) => ({ ...target, series: target.series.filter(({ name }) => metrics.includes(name)) }))
    .filter(({ series }) => series.length > 0 || rule.kind === 'geofence');
}

/** A formula cannot alert on such a device. The editor still lists it, with an unknown result. */
function lacksRequiredInput(rule: Rule, { series }: TargetWithSeries): boolean {
  if (rule.kind !== 'formula' || !needsEveryInput(rule)) return false;
  return !hasEveryInput(rule, new Set(series.map(({ name }) => name)));
}

/** Adds to each rule the number of visible devices that it watches, or would if it were enabled. */
export async function withDeviceCounts(database: Pool, { zones }: Actor, resources: readonly RuleResource[]) {
  const schema = ignoringUnknownFields(ruleSchema);
  const listed = resources.flatMap(
    ({ definition, version }) => schema.safeParse({ ...definition, version }).data ?? [],
  );
  const all = resolveDrafts(listed, await loadActiveRules(database));
  const fleet = await withTextsMarked(database, await loadTargetsWithSeries(database, zones), all);
  const byId = new Map(all.map((rule) => [rule.id, rule]));
  return resources.map((resource) => {
    const rule = byId.get(resource.id);
    if (rule === undefined) return resource;
    const { watched, skipped } = selectDevices(rule, all, fleet);
    const devices = watched.filter((target) => !lacksRequiredInput(rule, target));
    return { ...resource, devices: devices.length, ...(skipped.length > 0 && { skipped_devices: skipped.length }) };
  });
}

/** Lists the devices that each draft would watch, by rule id: first those that are outside its limits now. */
export async function listWatchedDevices(database: Pool, { zones }: Actor, drafts: readonly Rule[]) {
  const fleet = await withTextsMarked(database, await loadTargetsWithSeries(database, zones), drafts);
  const inForce = await loadActiveRules(database);
  const resolved = resolveDrafts(drafts, inForce);
  const all = [...withExceptions(inForce), ...resolved];
  const lists = new Map<string, WatchedDevices>();
  for (const rule of resolved) {
    const { watched, skipped } = selectDevices(rule, all, fleet);
    const incomplete = watched.filter((target) => lacksRequiredInput(rule, target)).length;
    const isCompared = hasTrait(rule, 'hasRange');
    const checked = watched.slice(0, isCompared ? MAX_CHECKED : MAX_LISTED);
    const series = checked.flatMap((target) => target.series);
    const readings = await readLatestReadings(database, await loadSeriesAs(database, series, 'corrected'));
    const readingOf = new Map(series.map((each, index) => [each, readings[index]]));
    const items = checked.map((target): WatchedDevice => {
      const latest = target.series.flatMap((each) => {
        const { value = null, timeUs = 0 } = readingOf.get(each) ?? {};
        return value === null ? [] : { metric: each.name, unit: each.unit, value, timeUs };
      });
      const state = rule.kind === 'formula' ? compareResult(rule, latest) : compareReadings(rule, latest);
      return { device: target.device, name: target.name, ...state };
    });
    const isUnknown = (item: WatchedDevice): boolean => rule.kind === 'formula' && item.result === undefined;
    items.sort((a, b) => Number(b.is_outside) - Number(a.is_outside) || Number(isUnknown(a)) - Number(isUnknown(b)));
    lists.set(rule.id, {
      items: items.slice(0, MAX_LISTED),
      total: watched.length,
      outside: items.filter((item) => item.is_outside).length,
      unchecked: isCompared ? watched.length - checked.length : 0,
      ...(rule.kind === 'formula' && { unknown: items.filter(isUnknown).length }),
      ...(incomplete > 0 && { incomplete }),
      ...(skipped.length > 0 && { skipped: { total: skipped.length, items: skipped.slice(0, MAX_LISTED) } }),
    });
  }
  const listed = [...lists.values()].flatMap(({ items }) => items);
  const displayUnitOf = await loadDisplayUnits(
    database,
    listed.map(({ device }) => device),
  );
  for (const { device, latest } of listed) if (latest?.unit) latest.display_unit = displayUnitOf(device, latest.metric);
  return lists;
}

type WatchedDevice = WatchedDevices['items'][number];
type WatchedState = Omit<WatchedDevice, 'device' | 'name'>;
type LatestReading = Omit<NonNullable<WatchedDevice['latest']>, 'at'> & { readonly timeUs: number };

/** Reports the first reading that is outside the limits of a threshold rule, or else that of the last metric. */
function compareReadings(rule: Rule, readings: readonly LatestReading[]): WatchedState {
  const thresholds = rule.kind === 'threshold' ? [rule] : [];
  const outside = readings.find(({ value, unit }) => sideOfBand(value, allowedBand(thresholds, unit)) !== undefined);
  const shown = outside ?? readings.at(-1);
  if (shown === undefined) return { latest: null, is_outside: false };
  const { timeUs, ...latest } = shown;
  return { latest: { ...latest, at: new Date(timeUs / 1000).toISOString() }, is_outside: outside !== undefined };
}

function compareResult(rule: FormulaRule, readings: readonly LatestReading[]): WatchedState {
  const readingOf = (metric: string): InputReading | undefined => {
    const reading = readings.find((each) => each.metric === metric);
    if (reading === undefined || typeof reading.value === 'string') return undefined;
    return { timeUs: reading.timeUs, value: Number(reading.value), unit: reading.unit ?? undefined };
  };
  const { result } = formulaOutcomeAt(programOf(rule), readingOf, Date.now() * 1000);
  if (result === undefined) return { latest: null, is_outside: false };
  return { latest: null, result, is_outside: classifyAgainstLimits(rule, result) === 'beyond' };
}
