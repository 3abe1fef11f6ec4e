import type { UntestedFormula } from '../../../contracts/api/jobs.ts';
import {
  DetectionReplay,
  type ReplayDevice,
  type ReplayPack,
} from '../../../core/detection/engine/detection-replay.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { ZoneArea } from '../../../core/geo/zone-area.ts';
import { toBacktestTransition, type BacktestTransition } from './describe-transition.ts';
import { UntestedFormulas } from './untested-formulas.ts';

export interface RuleDryRunInput {
  readonly rules: readonly Rule[];
  readonly devices: readonly ReplayDevice[];
  readonly areas: ReadonlyMap<string, ZoneArea>;
  /** Packs in arrival order. */
  readonly packs: AsyncIterable<ReplayPack> | Iterable<ReplayPack>;
  /** End of the simulated time in Unix microseconds; undefined ends at the last pack's arrival. */
  readonly toUs?: number;
  /** Called when a trigger rule fires at a device. Triggers are not part of the result. */
  readonly onTrigger?: ((device: string) => void) | undefined;
}

export interface DryRunResult {
  readonly rules: number;
  readonly devices: number;
  readonly readings: number;
  readonly raised: number;
  readonly untested?: readonly UntestedFormula[];
  readonly transitions: readonly BacktestTransition[];
}

export function unregisteredDevice(device: string, position?: ReplayDevice['position']): ReplayDevice {
  return { device, position, site: null, owner: null, status: 'Actual', tags: [], zones: [] };
}

/**
 * Evaluates rules over packs with the live detection code, without raising alerts. Returns undefined if interrupted.
 */
export async function dryRunRules(
  { rules, devices, areas, packs, toUs, onTrigger }: RuleDryRunInput,
  { interrupt, onPack }: { interrupt?: AbortSignal; onPack?: (pack: ReplayPack) => Promise<void> } = {},
): Promise<DryRunResult | undefined> {
  const run = new RuleDryRunner({ rules, devices, areas, onTrigger });
  let readings = 0;
  let lastUs = -Infinity;
  for await (const pack of packs) {
    if (interrupt?.aborted) return undefined;
    readings += pack.readings.length;
    lastUs = pack.arrivedUs;
    run.receive(pack);
    await onPack?.(pack);
  }
  const endUs = toUs ?? lastUs;
  if (Number.isFinite(endUs)) run.endAt(endUs);
  const { transitions } = run;
  const raised = transitions.filter(({ kind }) => kind === 'raised').length;
  return { rules: rules.length, devices: devices.length, readings, raised, transitions };
}

export class RuleDryRunner {
  readonly #devices: ReadonlyMap<string, ReplayDevice>;
  readonly #run: DetectionReplay;
  readonly #onTrigger: RuleDryRunInput['onTrigger'];
  readonly transitions: BacktestTransition[] = [];
  readonly untested: UntestedFormulas;

  constructor({ rules, devices, areas, onTrigger }: Omit<RuleDryRunInput, 'packs' | 'toUs'>) {
    this.#onTrigger = onTrigger;
    this.untested = new UntestedFormulas(rules);
    this.#devices = new Map(devices.map((device) => [device.device, device]));
    this.#run = new DetectionReplay(
      rules.map((rule) => ({ ...rule, enabled: true })),
      devices,
      areas,
    );
  }

  receive(pack: ReplayPack): void {
    this.#collect(this.#run.receive(pack), pack.arrivedUs);
    const device = this.#devices.get(pack.device);
    if (device !== undefined) this.untested.observe(device, this.#run.heldValuesOf(pack.device));
  }

  /** Advances time to `nowUs` and fires the timers that are due. */
  endAt(nowUs: number): void {
    this.#collect(this.#run.advanceTo(nowUs), nowUs);
  }

  /** Like `endAt`, in one step however far away `nowUs` is. */
  skipTo(nowUs: number): void {
    this.#collect(this.#run.skipTo(nowUs), nowUs);
  }

  #collect(found: ReturnType<DetectionReplay['receive']>, nowUs: number): void {
    for (const each of found) {
      const described = toBacktestTransition(each, this.#devices);
      if (described !== undefined) this.transitions.push(described);
      else if (each.of === 'device' && each.transition.kind === 'raised') this.#onTrigger?.(each.device);
    }
    for (const { rule, device, raised, cleared } of this.#run.takePastAlerts()) {
      for (const transition of [raised, cleared]) {
        const described = toBacktestTransition({ of: 'device', nowUs, rule, device, transition }, this.#devices);
        if (described !== undefined) this.transitions.push({ ...described, past: true });
      }
    }
  }
}
