import type { PoolClient } from 'pg';
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { namedMetricsOf } from '../../../core/detection/rules/rule-metrics.ts';
import { isCounter } from '../../../core/telemetry/counter.ts';
import { KEEP_AS_TEXT } from '../../../core/telemetry/state-texts.ts';
import { loadRulesSelecting } from '../../alerting/limits/load-limits.ts';
import { loadTargetsWithSeries } from '../../alerting/rules/watched-devices.ts';
import { listConfiguredSeries } from '../metrics/metric-settings.ts';

interface MappingChange {
  readonly heard: HeardSensor | undefined;
  readonly before: FieldMapping;
  readonly after: FieldMapping;
}

/** Names the enabled rules that watch a metric of the device which a changed mapping no longer feeds. */
export async function warnOfRenamedMetrics(
  client: PoolClient,
  device: string,
  change: MappingChange,
): Promise<string[]> {
  const renames = findRenames(change);
  const [target] = renames.length === 0 ? [] : await loadTargetsWithSeries(client, null, device);
  if (target === undefined) return [];
  const rules = (await loadRulesSelecting(client, target)).filter(({ enabled }) => enabled);
  return renames.flatMap(({ from, to }) => {
    const ids = rules.filter((rule) => namedMetricsOf(rule).includes(from)).map(({ id }) => id);
    if (ids.length === 0 || !target.series.some(({ name }) => name === from)) return [];
    if (to === from)
      return `${from} is now kept as text, so these rules cannot alert on it: ${ids.join(', ')}. Map it as a state, such as on=Leak,off=Dry`;
    const cause = to === undefined ? `${from} is no longer mapped` : `${from} is now ${to}`;
    const effect = `these rules get no more readings of it from ${device}: ${ids.join(', ')}`;
    return [
      `${cause}, so ${effect}. Watch the new name, and end an alert that stays active with "telltale alerts cancel"`,
    ];
  });
}

/** A counter's reading jumps when its unit is corrected, and the jump would count as consumption. */
export async function warnOfRescaledCounters(
  client: PoolClient,
  device: string,
  { before, after }: MappingChange,
): Promise<string[]> {
  const rescaled = Object.entries(after).flatMap(([field, [metric, unit]]) =>
    unit === (before[field]?.[1] ?? null) ? [] : metric,
  );
  const series = rescaled.length === 0 ? [] : await listConfiguredSeries(client, [device]);
  return series
    .filter((each) => rescaled.includes(each.name) && isCounter(each))
    .map(
      ({ name }) =>
        `${name} is a counter, so a jump to the new unit would count as consumption: after its next reading, press New meter and give the time of this change, or run "telltale metrics new-meter ${device} ${name} --at ${new Date().toISOString()}"`,
    );
}

/** `to` equals `from` if the metric has become a text. */
function findRenames({ heard, before, after }: MappingChange): { from: string; to: string | undefined }[] {
  const mappedName = (fields: FieldMapping, field: string) =>
    Object.hasOwn(fields, field) ? fields[field]?.[0] : undefined;
  const stillMapped = new Set(Object.values(after).map(([metric]) => metric));
  return Object.keys({ ...before, ...after }).flatMap((field) => {
    const from = mappedName(before, field) ?? heard?.values.find((value) => value.field === field)?.metric ?? field;
    const to = mappedName(after, field);
    if (to === from && after[field]?.[1] === KEEP_AS_TEXT && before[field]?.[1] !== KEEP_AS_TEXT) return [{ from, to }];
    // Without a mapping, a field continues under its own name.
    return stillMapped.has(from) || (to === undefined && from === field) ? [] : [{ from, to }];
  });
}
