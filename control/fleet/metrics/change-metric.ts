import { isDeepStrictEqual } from 'node:util';
import type { ChangedMetric, MetricChange } from '../../../contracts/api/metrics.ts';
import { successResult } from '../../../core/result.ts';
import { isCounter } from '../../../core/telemetry/counter.ts';
import { displayUnitOf, explainMisfit } from '../../../core/telemetry/value-unit.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry } from '../../change-registry.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDeviceAndCheckVersion } from '../devices/change-device.ts';
import { rejectRetiredDevice } from '../devices/stored-device.ts';
import { touchDevices } from '../devices/write-devices.ts';
import { SENT_LABEL_SQL } from './metric-labels.ts';
import { listConfiguredSeries, mergeOf, type ConfiguredSeries } from './metric-settings.ts';
import { planMerge } from './plan-merge.ts';
import { listWatchingRules } from './watching-rules.ts';

/** Labels, hides or merges a metric, marks it as a counter, or chooses its display unit. Its name and its readings stay as they are. */
export async function changeMetric(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  metric: string,
  change: MetricChange,
): Promise<Outcome<ChangedMetric>> {
  // The registry lock keeps two merges from forming a chain.
  const changed = await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, device);
    if (!known.ok) return known;
    if (known.value.is_retired) return rejectRetiredDevice(known.value);
    const all = await listConfiguredSeries(client, [device]);
    const current = all.find(({ name }) => name === metric);
    if (current === undefined) return errorOutcome('metric-unknown', `${device} has no metric ${metric}`);
    const { label: given = current.label, hidden: isHidden = current.isHidden, merged_into: target } = change;
    const label = given ?? current.sentLabel;
    const namesake = all.find((each) => each !== current && (each.label ?? each.name) === change.label);
    if (namesake !== undefined)
      return fieldErrorOutcome('label', `is how the metric ${namesake.name} is shown: choose another label`);
    const { display_unit: chosenUnit = current.chosenUnit } = change;
    const misfit = checkDisplayUnit(current, change.display_unit);
    if (misfit !== undefined) return fieldErrorOutcome('display_unit', misfit);
    const { counter: chosenCounter = current.chosenCounter } = change;
    if (change.counter === true && !current.isNumber)
      return fieldErrorOutcome('counter', `needs a number, but ${metric} is an on/off value or a text`);
    const merge = typeof target === 'string' ? await planMerge(client, all, current, target) : undefined;
    if (merge?.ok === false) return merge;
    const unmerged = target === null && { mergedInto: null, mergedAtUs: null };
    const next = { ...current, label, isHidden, chosenUnit, chosenCounter, ...merge?.value, ...unmerged };
    const before = describeSettings(current, all);
    const after = describeSettings(next, all);
    await client.query(
      `UPDATE metrics m SET label = nullif($3, ${SENT_LABEL_SQL}), hidden = $4, merged_into = $5, merged_at = $6, display_unit = $7,
         counter = $8 WHERE device_id = $1 AND metric_id = $2`,
      [device, current.metricId, label, isHidden, next.mergedInto, after.merged_at, chosenUnit, chosenCounter],
    );
    // Messages take labels and units from the projection.
    if (label !== current.label || chosenUnit !== current.chosenUnit) await touchDevices(client, [device], version);
    const subject = deviceAuditSubject(device);
    // Only `after` names the metric, because the audit page lists the fields that differ.
    const event = { action: 'metric.change', subject, before, after: { metric, ...after } } as const;
    return successResult({ result: after, audit: isDeepStrictEqual(before, after) ? [] : [event] });
  });
  if (!changed.ok) return changed;
  const { merged_into: target } = change;
  const rules = typeof target === 'string' ? await listWatchingRules(stores.database, device, metric) : [];
  const warnings = rules.map(
    (id) =>
      `the rule ${id} watches ${metric}, and a merge does not change rules: check that a rule watches ${target}, and remove the limits of ${metric}, or it counts as a silent probe`,
  );
  return successResult({ device, metric, ...changed.value.result, watched_by: rules, warnings });
}

function checkDisplayUnit(series: ConfiguredSeries, unit: string | null | undefined): string | undefined {
  if (typeof unit !== 'string') return undefined;
  if (series.unit !== null) return explainMisfit(unit, series.name, series.unit, displayUnitOf(series));
  return `cannot be chosen, because ${series.name} is stored without a unit: send one, and run "telltale devices correct-unit"`;
}

function describeSettings(series: ConfiguredSeries, all: readonly ConfiguredSeries[]) {
  const merge = mergeOf(series, all);
  const displayUnit = displayUnitOf(series);
  return {
    label: series.label,
    hidden: series.isHidden,
    ...(isCounter(series) && { counter: true as const }),
    ...(displayUnit !== null && { display_unit: displayUnit }),
    merged_into: merge?.merged_into ?? null,
    merged_at: merge?.merged_at ?? null,
  };
}
