/** How readings are summed up: each of them, by steps of so many milliseconds, or by the rollups of minutes and hours. */
export type Resolution = 'raw' | 'minute' | 'hour' | `step-${number}`;

/** A page. */
export const MOST_POINTS = 5000;
/** More of one metric would keep an embedded database for longer than others may wait. */
export const MOST_SCANNED = 30_000;

const MINUTE_MS = 60_000;
/** Whose single readings may be few enough: beyond that nobody counts them. */
export const LONGEST_RAW_MS = 3 * 3_600_000;
const LONGEST_BY_MINUTES_MS = 3 * 86_400_000;
const STEPS_MS = [100, 200, 500, 1000, 2000, 5000, 10_000, 30_000];

export interface Asked {
  readonly lengthMs: number;
  readonly metrics: number;
  /** How many readings each metric has in that time, as far as it was counted. */
  readonly counts: readonly number[];
}

/** The finest that fits on a page, or else the one that people expect of such a length. */
export function chooseResolution({ lengthMs, metrics, counts }: Asked): Resolution {
  if (lengthMs > LONGEST_BY_MINUTES_MS) return 'hour';
  if (lengthMs > LONGEST_RAW_MS) return 'minute';
  if (counts.reduce((sum, count) => sum + count, 0) <= MOST_POINTS) return 'raw';
  const stepMs = STEPS_MS.find((each) => (lengthMs / each + 1) * metrics <= MOST_POINTS) ?? MINUTE_MS;
  return stepMs === MINUTE_MS || Math.max(...counts) > MOST_SCANNED ? 'minute' : `step-${stepMs}`;
}

/** Undefined for raw readings and rollups. */
export const stepMsOf = (resolution: Resolution): number | undefined =>
  resolution.startsWith('step-') ? Number(resolution.slice('step-'.length)) : undefined;

/** What is none is read as minutes. */
export function parseResolution(text: string): Resolution {
  if (text === 'raw' || text === 'hour') return text;
  const [, stepMs] = /^step-([1-9]\d{0,5})$/.exec(text) ?? [];
  return stepMs === undefined ? 'minute' : `step-${Number(stepMs)}`;
}
