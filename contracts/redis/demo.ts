import { z } from 'zod';

/** Simulated devices that the platform runs beside itself say so in `redisKeys.demo`, and listen to `redisChannels.demo`. */
export const demoSchema = z.object({
  devices: z.int(),
  /** Unix milliseconds. */
  first_quake_ms: z.number(),
  quake_every_ms: z.number().positive(),
});
export type Demo = z.infer<typeof demoSchema>;

/** The key is gone so long after the demo. */
export const DEMO_EXPIRES_S = 15;

export const STOP_DEMO = 'stop';
export const SHAKE_NOW = 'shake-now';
/** From the request to the beginning of the quake, at most. */
export const SHAKES_WITHIN_MS = 1000;

/** Undefined when there is no demo. */
export function parseDemo(json: string | null): Demo | undefined {
  return json === null ? undefined : demoSchema.safeParse(JSON.parse(json)).data;
}

export function nextQuakeMs({ first_quake_ms: firstMs, quake_every_ms: everyMs }: Demo, nowMs: number): number {
  return nowMs <= firstMs ? firstMs : firstMs + Math.ceil((nowMs - firstMs) / everyMs) * everyMs;
}
