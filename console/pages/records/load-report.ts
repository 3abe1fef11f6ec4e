import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { recordsApi } from '../../../contracts/api/endpoints/records.ts';
import { MAX_REPORT_DEVICES, type Report } from '../../../contracts/api/records.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import type { QueryOf } from '../../api/url.ts';
import type { RecordSelection } from './selection.ts';

/**
 * Includes retired devices, which may have been in service during the period. Returns more than `MAX_REPORT_DEVICES`
 * ids if the fleet is too large for a report.
 */
export async function listAllDeviceIds(zone: string | undefined, signal: AbortSignal): Promise<readonly string[]> {
  const ids = new Set<string>();
  for (const retired of [false, true]) {
    for (const { id } of (
      await callApi(devicesApi.list, { query: { retired, zone, limit: MAX_REPORT_DEVICES + 1 }, signal })
    ).items)
      ids.add(id);
  }
  return [...ids];
}

export function withoutDevicesRetiredEarlier(report: Report): Report {
  return { ...report, devices: report.devices.filter(({ retired_at: at }) => at === null || at > report.from) };
}

/**
 * Loads one device at a time, which keeps each request short. Fails as a whole, so that no device is ever left out.
 * @param selection with at least one device
 */
export async function loadReport(
  { devices, metrics, from, to, timeZone }: RecordSelection,
  signal: AbortSignal,
  onProgress: (done: number) => void,
): Promise<Report> {
  const parts: Report[] = [];
  for (const device of devices) {
    onProgress(parts.length);
    const query = { device, metric: metrics, from, to, time_zone: timeZone };
    parts.push(await callWhenAdmitted({ ...query, watched: metrics.length === 0, chart: true }, signal));
  }
  const [first] = parts;
  if (first === undefined) throw new Error('a report needs a device');
  const latest = (kind: keyof Report['retained_from']): string | null =>
    parts
      .flatMap((part) => part.retained_from[kind] ?? [])
      .sort()
      .at(-1) ?? null;
  const nameOf = ({ name, id }: Report['devices'][number]): string => name ?? id;
  return {
    ...first,
    retained_from: { minutes: latest('minutes'), statistics: latest('statistics'), alerts: latest('alerts') },
    devices: parts
      .flatMap((part) => part.devices)
      .sort((a, b) => nameOf(a).localeCompare(nameOf(b), undefined, { numeric: true })),
  };
}

/** The report of a site or zone without devices, which exists only if some of them were erased. */
export async function loadEmptyZoneReport(
  { zone, from, to, timeZone }: RecordSelection,
  signal: AbortSignal,
): Promise<Report | undefined> {
  if (zone === undefined) return undefined;
  try {
    return await callWhenAdmitted({ zone, from, to, time_zone: timeZone }, signal);
  } catch (error) {
    if (error instanceof ApiError && error.status === 422) return undefined;
    throw error;
  }
}

const MAX_ATTEMPTS = 3;
/** A year of one device is read in many short statements, with pauses on the embedded database. */
export const REPORT_TIMEOUT_MS = 180_000;

async function callWhenAdmitted(query: QueryOf<typeof recordsApi.getReport>, signal: AbortSignal): Promise<Report> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await callApi(recordsApi.getReport, { query, signal, timeoutMs: REPORT_TIMEOUT_MS });
    } catch (error) {
      const retryAfterS = error instanceof ApiError ? error.problem?.retry_after_s : undefined;
      if (retryAfterS === undefined || attempt === MAX_ATTEMPTS) throw error;
      await new Promise((resolve) => setTimeout(resolve, retryAfterS * 1000));
    }
  }
}
