import type { Pack } from '../../../firmware-sim/pack.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import type { Connect } from '../../../testbed/load/http-connection.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { StackParts } from '../../../testbed/stack/stack-parts.ts';
import type { BenchContext } from '../bench.ts';

/** A running system that stores readings and raises threshold alerts. */
export interface Side {
  /** Each stands for its descendants too. */
  readonly pids: readonly number[];
  /** Those of `pids` that are PostgreSQL's. */
  readonly postgresPids?: readonly number[];
  /** Its connections report an accepted message as status 202. */
  readonly connect: Connect;
  /** Returns a function that encodes this device's packs, in send order. */
  readonly encoderOf: (device: FleetDevice) => (pack: Pack) => Buffer;
  readonly countStored: () => Promise<number>;
  /** Brings closed days into their long-term form, and returns their bytes on disk, with indexes. */
  readonly compact: () => Promise<{ readonly readings: number; readonly rollups: number }>;
}

export interface SideContext {
  /** Owns the side's folder and processes. */
  readonly parts: StackParts;
  readonly devices: readonly FleetDevice[];
  /** Called when a subscriber receives a raised alert. */
  readonly onAlert: (deviceId: string) => void;
}

export async function openSideParts(owner: StackParts, { guard, progress }: BenchContext): Promise<StackParts> {
  const folder = owner.use(await openScratchFolder(owner.folder));
  const onFailure = (problem: string, lines: readonly string[]) => progress([problem, ...lines].join('\n  '));
  return owner.use(new StackParts(folder.path, { guard, onFailure }));
}

/** The values that share a time, as the peers store them: `[Unix milliseconds, value by metric]`. */
export function toRows({ metrics, readings }: Pack): [number, Record<string, number>][] {
  const rows = new Map<number, Record<string, number>>();
  for (const [metric, timeUs, value] of readings) {
    rows.set(timeUs / 1000, Object.assign(rows.get(timeUs / 1000) ?? {}, { [metrics[metric] ?? '']: value }));
  }
  return [...rows];
}
