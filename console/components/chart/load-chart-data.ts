import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Device, ReadingsResponse } from '../../../contracts/api/devices.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { TextStates } from '../../../contracts/api/text-states.ts';
import { ruleLimits } from '../../../core/detection/rules/rule-limits.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import type { ChartThreshold, TimeRange } from './chart-model.ts';
import type { ChartSpan } from './lane-plot.tsx';

/** On/off values and texts have no rollups. A page covers 30,000 readings, so this is a year of one every 5 s. */
const MAX_PAGES = 220;
/** Each text state is a row of a list. */
const MAX_TEXT_STATES = 5000;
const MAX_ALERTS = 50;
const MAX_RULES = 20;
/** An excursion that starts within the range can raise its alert this much later. */
const MAX_HOLD_MS = 3_600_000;

/** Loads the readings of one metric, or of all. */
export async function loadReadings(
  device: string,
  [fromMs, toMs]: TimeRange,
  metric: string | undefined,
  signal: AbortSignal,
): Promise<ReadingsResponse> {
  const query = { from: new Date(fromMs).toISOString(), to: new Date(toMs).toISOString(), metric, prefer_raw: 'true' };
  const load = (after?: string) =>
    callApi(devicesApi.getReadings, { params: { id: device }, query: { ...query, after }, signal });
  const all = await load();
  for (let page = 1, after = all.next; page < MAX_PAGES && after !== null; page++) {
    const more = await load(after);
    for (const series of more.series) {
      const known = all.series.find((each) => each.metric === series.metric);
      known?.at_ms.push(...series.at_ms);
      for (const field of ['min', 'max', 'mean'] as const) known?.[field].push(...series[field]);
    }
    after = more.next;
  }
  return all;
}

/** Loads the periods of a metric's texts. A response has only the newest, so this pages backwards. */
export async function loadTextStates(device: string, [fromMs, toMs]: TimeRange, metric: string, signal: AbortSignal) {
  const params = { id: devicePathParam(device), metric };
  const from = new Date(fromMs).toISOString();
  const all: TextStates = { items: [], truncated: true };
  for (let page = 0; page < MAX_PAGES && all.truncated && all.items.length < MAX_TEXT_STATES; page++) {
    const [oldest] = all.items;
    const query = { from, to: oldest?.from ?? new Date(toMs).toISOString() };
    const { items, truncated } = await callApi(devicesApi.listTextStates, { params, query, signal });
    const last = items.at(-1);
    // A page can end within a state.
    if (last?.to === query.to && last.value === oldest?.value) {
      last.to = oldest.to;
      all.items.shift();
    }
    all.items.unshift(...items);
    all.truncated = truncated;
  }
  return all;
}

/** The period of an alert, from the crossing of the threshold to the recovery. */
export function spanOfAlert(alert: Alert): ChartSpan {
  const { excursion, began_at: beganAt, ended_at: endedAt, severity, status } = alert;
  const period = periodOf(alert);
  const end = period?.ended_at ?? endedAt;
  return {
    fromMs: Date.parse(period?.started_at ?? beganAt),
    toMs: end === null ? Infinity : Date.parse(end),
    colour: status === 'Actual' ? severity.toLowerCase() : 'exercise',
    metric: excursion?.measure === 'silence' ? undefined : (excursion?.metric ?? undefined),
  };
}

/** Loads the device's newest alerts that overlap a range. */
export async function loadAlerts(device: string, [fromMs, toMs]: TimeRange, signal: AbortSignal): Promise<Alert[]> {
  const query = { device, to: new Date(toMs + MAX_HOLD_MS).toISOString(), limit: MAX_ALERTS };
  const { items } = await callApi(alertsApi.list, { query, signal });
  return items.filter((alert) => {
    const span = spanOfAlert(alert);
    return span.fromMs <= toMs && span.toMs >= fromMs;
  });
}

export type MetricThreshold = ChartThreshold & { readonly metric: string };

/** The thresholds of the alerting rules that apply to some devices; undefined until they are loaded. */
export function useThresholds(devices: readonly Pick<Device, 'rules'>[]): readonly MetricThreshold[] | undefined {
  const ids = [...new Set(devices.flatMap(({ rules }) => rules.map(({ id }) => id)))].slice(0, MAX_RULES);
  return useResource(`rules ${ids.join()}`, async (signal) => {
    const thresholds: MetricThreshold[] = [];
    for (const id of ids) {
      // The chart is useful without the limits of a rule that was just deleted, or that the user may not read.
      const rule = await callApi(rulesApi.get, { params: { id }, signal }).catch(() => undefined);
      const limits = rule?.enabled && rule.definition['emits'] !== 'trigger' ? ruleLimits(rule.definition) : undefined;
      for (const metric of limits?.metrics ?? []) {
        for (const bound of [limits?.lower, limits?.upper]) {
          if (bound !== undefined) thresholds.push({ metric, value: bound.limit, unit: limits?.unit });
        }
      }
    }
    return thresholds;
  }).data.value;
}
