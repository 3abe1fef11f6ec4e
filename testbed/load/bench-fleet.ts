import { ruleSchema, type Rule } from '../../core/detection/rules/rule.ts';
import { createFleetDevice } from '../../firmware-sim/fleet/create-device.ts';
import type { FleetDevice } from '../../firmware-sim/fleet/fleet-device.ts';
import type { Pack } from '../../firmware-sim/pack.ts';

export const BENCH_METRIC = 'acc_z';
export const BENCH_UNIT = 'm/s2';

export function createBenchFleet(devices: number): FleetDevice[] {
  return Array.from({ length: devices }, (_, index) =>
    createFleetDevice({
      id: `bench-${String(index).padStart(4, '0')}`,
      site: `site-${index}`,
      owner: 'bench',
      lat: -90 + (index % 180),
      lon: -180 + (index % 360),
    }),
  );
}

export function createBenchPack(
  { id }: FleetDevice,
  length: number,
  at: (index: number) => Pack['readings'][number],
): Pack {
  const readings = Array.from({ length }, (_, index) => at(index));
  return { deviceId: id, unit: BENCH_UNIT, metrics: [BENCH_METRIC], readings };
}

/** A threshold rule that applies to every reading of the fleet. The default limit is never reached. */
export function createBenchRule(limit = 1000, metrics = [BENCH_METRIC]): Rule {
  const rule = { kind: 'threshold', id: 'loud', version: 1, scope: { metrics }, severity: 'Severe' };
  return ruleSchema.parse({ ...rule, headline: 'Loud', when: 'above', limit, clear_limit: limit });
}
