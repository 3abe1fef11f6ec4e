import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { startOrphanProcessGuard, type OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { parseStackSettings } from '../../runtime/settings/settings.ts';
import { openScratchFolder } from '../stack/scratch-folder.ts';
import { finishReport, INTERRUPTED, printReport, type Report } from './report.ts';

export interface MeasurementContext {
  readonly guard: OrphanProcessGuard;
  /** Scratch folder on the development stack's disk. The system's may be tmpfs, where fsync is free. */
  readonly folder: string;
  readonly stop: AbortSignal;
  readonly progress: (line: string) => void;
}

export type Measurement = (context: MeasurementContext) => Promise<Report<object>>;

export interface OutputOptions {
  readonly json: boolean;
  readonly strict?: boolean;
}

/** Runs a measurement that starts servers, prints its report and cleans up. Returns the exit code. */
export async function runMeasurement({ json, strict }: OutputOptions, measure: Measurement): Promise<number> {
  const { TELLTALE_DEV_DIR: parent } = parseStackSettings(process.env);
  const stop = createShutdownSignal();
  await using guard = startOrphanProcessGuard();
  await using folder = await openScratchFolder(parent);
  try {
    const report = await measure({ guard, folder: folder.path, stop, progress: console.error });
    return printReport(finishReport(report, strict), json, stop);
  } catch (error) {
    if (stop.aborted) return INTERRUPTED;
    throw error;
  }
}
