/** A span of time in milliseconds since the epoch. */
export interface Period {
  fromMs: number;
  toMs: number;
}

/** The address of a device's page, with its charts showing the period. */
export function deviceLinkFor(deviceId: string, period: Period): string {
  const from = new Date(period.fromMs).toISOString();
  const to = new Date(period.toMs).toISOString();
  return `/devices/${encodeURIComponent(deviceId)}?from=${from}&to=${to}`;
}
