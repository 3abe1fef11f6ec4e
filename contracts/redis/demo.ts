import { z } from 'zod';

/**
 * Status of the running demo simulator, which it writes to `redisKeys.demo`. It takes commands on `redisChannels.demo`.
 */
export const demoStatusSchema = z.object({
  devices: z.int(),
  /** Unix milliseconds. */
  first_quake_ms: z.number(),
  quake_every_ms: z.number().positive(),
  /** Follows `redisKeys.demoStationsPaused`. */
  stations_paused: z.boolean().optional(),
});
export type DemoStatus = z.infer<typeof demoStatusSchema>;

/** TTL of `redisKeys.demo`. */
export const DEMO_STATUS_TTL_S = 15;

export const STOP_DEMO_COMMAND = 'stop';
/** Makes the simulator read `redisKeys.demoStationsPaused` before its next heartbeat. */
export const SYNC_DEMO_COMMAND = 'sync';
export const START_DEMO_QUAKE_COMMAND = 'shake-now';
export const OPEN_DEMO_DOOR_COMMAND = 'open-door';
/** How long the simulated fridge's door stays open. */
export const DOOR_OPEN_S = 30;
/** Passes `OPEN_DEMO_DOOR_COMMAND` on to the simulator's process, which ignores it while starting. SIGUSR1 would open Node's inspector. */
export const OPEN_DOOR_SIGNAL = 'SIGURG';
/** Maximum delay between a `START_DEMO_QUAKE_COMMAND` command and the simulated earthquake's origin time. */
export const MAX_QUAKE_START_DELAY_MS = 1000;

/** Returns undefined when no demo is running. */
export function parseDemoStatus(json: string | null): DemoStatus | undefined {
  return json === null ? undefined : demoStatusSchema.safeParse(JSON.parse(json)).data;
}

export function nextSimulatedQuakeMs(
  { first_quake_ms: firstMs, quake_every_ms: everyMs }: DemoStatus,
  nowMs: number,
): number {
  return nowMs <= firstMs ? firstMs : firstMs + Math.ceil((nowMs - firstMs) / everyMs) * everyMs;
}
