import { z } from 'zod';
import { NO_READINGS, RollingAudit, type ReadingCounts } from '../audit/rolling-audit.ts';
import { startProcess, type RunningProcess } from '../process/running-process.ts';
import { DemoControls } from './demo-controls.ts';
import { compiledProgram } from '../settings/compiled.ts';
import { withoutTelltaleSettings, type StackConnections } from '../settings/environment.ts';
import type { PlatformStack } from '../stack.ts';

const DEMO_DEVICES = 50;
/** Simulator options that select the demo's stations. */
export const DEMO_FLEET_ARGS = ['--devices', String(DEMO_DEVICES), '--scenario', 'demo'];
const FIRST_QUAKE_S = 15;
/** The largest earthquake's alert stays active for up to 170 s and must clear before the next quake. */
const QUAKE_INTERVAL_S = 180;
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
  readonly #running: RunningProcess;
  readonly #audit: RollingAudit | undefined;
  #stopped: Promise<FleetCounts> | undefined;

  constructor(running: RunningProcess, audit: RollingAudit | undefined) {
    this.#running = running;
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
    await this.#running.stop(DRAIN_DEADLINE_MS);
    const counts = (await this.#audit?.finish()) ?? NO_READINGS;
    try {
      return { ...counts, ...simSummarySchema.parse(JSON.parse(this.#running.result)) };
    } catch {
      throw this.#running.failure('ended without its summary');
    }
  }
}

export async function startDemoFleet(stack: PlatformStack, options: DemoFleetOptions): Promise<DemoFleet> {
  const audit = options.counted ? new RollingAudit(options.stores.databaseUrl) : undefined;
  if (audit !== undefined) stack.onClose(audit);
  const running = await stack.startSupervised((guard) =>
    startProcess(
      {
        name: 'firmware-sim',
        command: process.execPath,
        args: [
          compiledProgram('firmware-sim/main.js'),
          ...['run', '--json', '--url', options.ingestUrl, '--fleet', options.fleetFolder],
          ...[...DEMO_FLEET_ARGS, '--rate', '1', '--duration', '0'],
          ...['--quake-after', String(FIRST_QUAKE_S), '--quake-every', String(QUAKE_INTERVAL_S)],
          ...(audit === undefined ? [] : ['--ledger', '/dev/fd/3']),
        ],
        env: withoutTelltaleSettings(process.env),
        logPath: stack.logPath('firmware-sim'),
        ...(audit !== undefined && { onDataLine: (line: string) => audit.add(line) }),
      },
      guard,
    ),
  );
  const fleet = new DemoFleet(running, audit);
  const demo = {
    devices: DEMO_DEVICES,
    first_quake_ms: Date.now() + FIRST_QUAKE_S * 1000,
    quake_every_ms: QUAKE_INTERVAL_S * 1000,
  };
  const simulator = { shake: () => running.signal('SIGUSR2'), stop: () => fleet.stop() };
  stack.onClose(new DemoControls(options.stores.redisUrl, demo, simulator));
  return fleet;
}
