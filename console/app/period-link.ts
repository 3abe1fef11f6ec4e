import { devicePathSegment } from '../../core/identity/derive-device-id.ts';

/** A span of time in milliseconds since the epoch. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The API takes only years of four digits. */
const LATEST_MS = Date.UTC(9999, 0);

/** The query parameters of a fixed period. Without a period, they remove it from an address. */
export function periodParams(period: Period | undefined): { from: string | undefined; to: string | undefined } {
  return { from: period && new Date(period.fromMs).toISOString(), to: period && new Date(period.toMs).toISOString() };
}

export const isValidPeriod = ({ fromMs, toMs }: Period): boolean => fromMs >= 0 && fromMs < toMs && toMs < LATEST_MS;

/** The period in an address, which lasts until now if it has no `to`. Undefined if it has no valid one. */
export function readPeriod(query: URLSearchParams, nowMs: number): Period | undefined {
  const to = query.get('to');
  const period = { fromMs: Date.parse(query.get('from') ?? ''), toMs: to === null ? nowMs : Date.parse(to) };
  return isValidPeriod(period) ? period : undefined;
}

/** The address of a device's page, with its charts showing the period. */
export function deviceLinkFor(deviceId: string, period: Period): string {
  const { from, to } = periodParams(period);
  return `/devices/${devicePathSegment(deviceId)}?from=${from}&to=${to}`;
}
