import type { Position } from '../../core/geo/position.ts';
import { estimateShaking } from '../../core/seismology/estimate-shaking.ts';

/** The fields that make a transition a real earthquake, with the estimate of shaking that detection would give it. */
export function earthquakeFields(position: Position, magnitude: number, originMs: number) {
  const origin = { ...position, depth_m: 10_000, time_us: Math.round(originMs * 1000), error_m: 2000 };
  const shaking = estimateShaking({ source: { position, magnitude }, measured: [], sWaveMS: 3500 }, undefined);
  const evidence = { rule_version: 1, origin, shaking, readings: [] };
  const alert = { rule: 'earthquake', rule_kind: 'quorum', status: 'Actual', headline: 'Earthquake' } as const;
  return { ...alert, at_us: origin.time_us, position, zones: [], evidence };
}
