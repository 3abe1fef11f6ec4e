import { z } from 'zod';
import { ZERO_READING_COUNTS, DataLossChecker, type ReadingCounts } from '../audit/rolling-audit.ts';
import type { RunningProcess } from '../process/running-process.ts';
import { withoutTelltaleSettings, type StackConnections } from '../settings/environment.ts';
import type { LocalStack } from '../stack.ts';
import type { SupervisedPart } from '../supervisor/supervised-part.ts';
import { DemoControls, demoSimulatorArgs } from './demo-simulator.ts';
import { readHistoryStartMs } from './history-start.ts';

const PROCESS_NAME = 'firmware-sim';
const DRAIN_DEADLINE_MS = 30_000;

export interface DemoFleetOptions {
  readonly fleetFolder: string;
  readonly ingestUrl: string;
  readonly stores: StackConnections;
  /** Whether to check that every acknowledged reading is stored. */
  readonly counted: boolean;
}

const simSummarySchema = z.object({ rejected: z.int() });
type FleetCounts = ReadingCounts & z.infer<typeof simSummarySchema>;

export class DemoFleet {
  readonly #part: SupervisedPart;
  readonly #audit: DataLossChecker | undefined;
  #stopped: Promise<FleetCounts> | undefined;

  constructor(part: SupervisedPart, audit: DataLossChecker | undefined) {
    this.#part = part;
    this.#audit = audit;
  }

  get isRunning(): boolean {
    return this.#stopped === undefined;
  }

  /** Resolves when every reading in flight has its outcome. Idempotent. */
  stop(): Promise<FleetCounts> {
    return (this.#stopped ??= this.#drain());
  }

  async #drain(): Promise<FleetCounts> {
    const running = this.#part.release();
    await running.stop(DRAIN_DEADLINE_MS);
    const counts = (await this.#audit?.finish()) ?? ZERO_READING_COUNTS;
    try {
      return { ...counts, ...simSummarySchema.parse(JSON.parse(running.result)) };
    } catch {
      throw running.failure('ended without its summary');
    }
  }
}

export async function startDemoFleet(stack: LocalStack, options: DemoFleetOptions): Promise<DemoFleet> {
  const audit = options.counted ? new DataLossChecker(options.stores.databaseUrl) : undefined;
  if (audit !== undefined) stack.onClose(audit);
  const start = async (): Promise<RunningProcess> => {
    const historySinceMs = await readHistoryStartMs(options.stores.redisUrl);
    return await stack.startUnsupervised({
      name: PROCESS_NAME,
      command: process.execPath,
      args: [
        ...demoSimulatorArgs(options.ingestUrl, options.fleetFolder, historySinceMs),
        ...(audit === undefined ? [] : ['--ledger', '/dev/fd/3']),
      ],
      env: withoutTelltaleSettings(process.env),
      ...(audit !== undefined && { onDataLine: (line: string) => audit.add(line) }),
    });
  };
  const part = await stack.startSupervised(
    { name: 'demo', logPath: stack.logPath(PROCESS_NAME), start, isOptional: true },
    // A simulator that is stopped before its first reading reports a failure, which matters only to a counted run.
    { mustStopCleanly: options.counted },
  );
  const fleet = new DemoFleet(part, audit);
  const simulator = { signal: (signal: NodeJS.Signals) => part.running.signal(signal), stop: () => fleet.stop() };
  stack.onClose(new DemoControls(options.stores.redisUrl, options.fleetFolder, simulator));
  return fleet;
}
