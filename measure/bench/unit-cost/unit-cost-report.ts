import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, round } from '../../../testbed/report/statistics.ts';
import { alignColumns } from '../../../testbed/report/tables.ts';
import type { CpuTimeByComponent } from './part-times.ts';

export const DEVICE_COUNT = 20_000;
/** Close to the capacity of ingest and Redis on two cores shared with the load generator. */
export const HIGH_LOAD_PACKS_PER_S = 1000;
export const READINGS_PER_PACK = 10;

export interface UnitCosts {
  /** Packs a second at low load. */
  readonly quietPerS: number;
  /** Idle CPU milliseconds per second, before any device has reported and after all have. */
  readonly idle: CpuTimeByComponent;
  readonly idleHeard: CpuTimeByComponent;
  /** Microseconds per ten-reading pack: at low load, and at high load with the public key cached or not. */
  readonly quiet: CpuTimeByComponent;
  readonly busyKnown: CpuTimeByComponent;
  readonly busyUnknown: CpuTimeByComponent;
  /** Microseconds per pack for the worker and database draining a backlog, with ten readings and with one. */
  readonly storing: CpuTimeByComponent;
  readonly storingSingle: CpuTimeByComponent;
}

interface Measured {
  readonly costs: UnitCosts;
  /** Microseconds per OpenSSL signature verification on one core, measured during this run. */
  readonly verifyUs: number;
  /** CPU milliseconds per second spent polling device presence while it is unchanged. */
  readonly listening: number;
  readonly bytes: Readonly<Record<string, number>>;
  readonly problems: readonly string[];
}

export function buildUnitCostReport({ costs, verifyUs, listening, bytes, problems }: Measured): Report {
  const line = (name: string, times: CpuTimeByComponent) => [name, ...Object.values(times).map((us) => us.toFixed(0))];
  const rounded = (times: CpuTimeByComponent) => mapValues(times, (us) => round(us, 1));
  return {
    fields: {
      devices: DEVICE_COUNT,
      verify_us: Number(verifyUs.toFixed(1)),
      cpu_us_per_pack: {
        quiet: rounded(costs.quiet),
        busy_known_key: rounded(costs.busyKnown),
        busy_unknown_key: rounded(costs.busyUnknown),
        storing_10: rounded(costs.storing),
        storing_1: rounded(costs.storingSingle),
      },
      idle_ms_per_s: {
        before: rounded(costs.idle),
        heard: rounded(costs.idleHeard),
      },
      listening_ms_per_s: Number(listening.toFixed(1)),
      bytes: mapValues(bytes, Math.round),
    },
    lines: [
      `one signature on one core                       ${verifyUs.toFixed(0)} us (reference for the current speed of this machine)`,
      ...alignColumns([
        ['CPU time', ...Object.keys(costs.idle)],
        line(`us a pack of ${READINGS_PER_PACK}, ${costs.quietPerS} a second`, costs.quiet),
        line(`us a pack of ${READINGS_PER_PACK}, ${HIGH_LOAD_PACKS_PER_S} a second, key unknown`, costs.busyUnknown),
        line(`us a pack of ${READINGS_PER_PACK}, ${HIGH_LOAD_PACKS_PER_S} a second, key known`, costs.busyKnown),
        line(`us catching up, a pack of ${READINGS_PER_PACK}`, costs.storing),
        line('us catching up, a pack of 1', costs.storingSingle),
        line('ms a second without packs, no device online', costs.idle),
        line(`ms a second without packs, ${DEVICE_COUNT} online`, costs.idleHeard),
      ]),
      `ms a second polling presence, of ${DEVICE_COUNT}    ${listening.toFixed(0)}`,
      ...Object.entries(bytes).map(([name, value]) => `${name.padEnd(48)}${Math.round(value)} bytes`),
    ],
    problems,
  };
}
