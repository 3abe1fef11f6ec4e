/**
 * Warm-up before measuring: device keys are imported, and JIT compilation competes for the cores for about 8 s of load.
 */
export const WARM_UP_MS = 10_000;
