/** The processes that `telltale start` has restarted: what health shows of them, and when admins are told. */
import { DAY_MS, HOUR_MS } from '../time/units.ts';

/** The processes of `telltale start`. With `--small`, `services` stands in for the first six. */
export const PART_NAMES = [
  'ingest',
  'worker',
  'broadcaster',
  'api',
  'jobs',
  'notifier',
  'services',
  'redis',
  'database',
  'broker',
  'gateway',
  'demo',
] as const;
export type PartName = (typeof PART_NAMES)[number];

/** A restart stays in health for this long, so that somebody who reads its notice in the morning still finds it. */
export const RESTART_SHOWN_MS = DAY_MS;
/** For this long a restart is a warning, and further restarts of the same part give no notice of their own. */
const RECENT_MS = HOUR_MS;

export interface PartExit {
  readonly part: PartName;
  /** Such as `SIGKILL` or `exit code 1`. Undefined if the process could not be started. */
  readonly exit?: string | undefined;
  readonly logPath: string;
  readonly isDiskFull: boolean;
}

export interface PartRestart extends PartExit {
  /** When the part last exited, in Unix milliseconds. */
  readonly atMs: number;
  /** Its exits within `RESTART_SHOWN_MS` before that, this one included. */
  readonly count: number;
  /** Set if every restart of the part has failed so far. */
  readonly isFailing?: boolean | undefined;
  /** The `atMs` of the last restart that admins were told of. */
  readonly toldMs?: number | undefined;
}

/** Undefined once health no longer shows the restart. */
export function levelOfRestart({ atMs }: PartRestart, nowMs: number): 'warning' | 'info' | undefined {
  if (Math.abs(nowMs - atMs) >= RESTART_SHOWN_MS) return undefined;
  return nowMs - atMs < RECENT_MS ? 'warning' : 'info';
}

export const isUntold = ({ atMs, toldMs = -Infinity }: PartRestart): boolean => Math.abs(atMs - toldMs) >= RECENT_MS;
