import { join } from 'node:path';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import type { GatewayPlatform, RaisedAlert } from '../../../testbed/stack/gateway-site.ts';
import { FRAMES_PER_S } from './shake-stations.ts';
import { pace } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { startBroker } from '../../../testbed/stack/broker.ts';
import type { Calibration } from '../calibration.ts';
import { readPeakResidentBytes } from '../process-cost.ts';

export const MAX_MEMORY_MB = 150;

/** The platform that the scenarios share. */
export interface GatewayStage extends GatewayPlatform {
  readonly guard: OrphanProcessGuard;
  readonly stop: AbortSignal;
  readonly calibration: Calibration;
  readonly ingestUrl: string;
  readonly alerts: readonly RaisedAlert[];
}

export type GatewayScenario = (stage: GatewayStage) => Promise<Report>;

/** Peak resident memory since the process started. */
export const readPeakMemoryMb = (pid: number): number => Math.round(readPeakResidentBytes(pid) / 1e6);

export const openBroker = ({ folder, guard }: GatewayStage, name: string) => startBroker(join(folder, name), { guard });

/** Calls `send` in real time, when each frame's last sample has been measured. */
export async function playFrames(
  frames: number,
  stop: AbortSignal,
  send: (frame: number, timeS: number) => void,
): Promise<void> {
  const [startMs, everyMs] = [Date.now(), 1000 / FRAMES_PER_S];
  for await (const frame of pace({ count: frames, everyMs, afterMs: everyMs, stop })) {
    send(frame, startMs / 1000 + frame / FRAMES_PER_S);
  }
}

export async function countStored({ stores }: GatewayStage, devicePrefix: string, metrics = '%') {
  const { rows } = await stores.database.query<{ readings: number; distinct: number }>(
    `SELECT count(*)::int AS readings, count(DISTINCT (device_id, metric_id, r.value))::int AS "distinct"
     FROM all_readings r JOIN metrics m USING (device_id, metric_id) WHERE device_id LIKE $1 AND m.name LIKE $2`,
    [`${devicePrefix}%`, metrics],
  );
  return rows[0] ?? { readings: 0, distinct: 0 };
}
