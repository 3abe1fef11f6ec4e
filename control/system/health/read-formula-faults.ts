import type { FormulaRule } from '../../../core/detection/rules/rule.ts';
import type { FormulaFault, FormulaFaults } from '../../../core/health/device-states.ts';
import { findFormulaFault } from '../../../core/health/formula-rule.ts';
import { memoise } from '../../../core/health/memoise.ts';
import type { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readHeldValues } from '../../fleet/readings/read-held-values.ts';

/** Bounds the pairs of a formula and a device that one check evaluates. */
const PAIRS_PER_READ = 2000;

/** Evaluates formulas over the workers' checkpoints. In a large fleet, each read renews the next part of the faults. */
export class FormulaFaultReader {
  readonly #redis: Redis;
  readonly #faults = new WeakMap<FormulaRule, Map<string, FormulaFault>>();
  #start = 0;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async read(model: RuleCoverageAnalyser): Promise<FormulaFaults> {
    const pairs: { readonly rule: FormulaRule; readonly device: string }[] = [];
    const end = this.#start + PAIRS_PER_READ;
    let total = 0;
    for (const rule of model.alerting.filter((each) => each.kind === 'formula')) {
      const devices = model.eligibleDevicesOf(rule);
      const due = devices.slice(Math.max(0, this.#start - total), Math.max(0, end - total));
      pairs.push(...due.map(({ id }) => ({ rule, device: id })));
      total += devices.length;
    }
    this.#start = end < total ? end : 0;
    if (pairs.length === 0) return this.#faults;
    const held = await readHeldValues(this.#redis, [...new Set(pairs.map(({ device }) => device))]);
    const nowUs = Date.now() * 1000;
    for (const { rule, device } of pairs) {
      const faults = memoise(this.#faults, rule, () => new Map<string, FormulaFault>());
      const fault = findFormulaFault(rule, held.get(device), nowUs);
      if (fault === undefined) faults.delete(device);
      else faults.set(device, fault);
    }
    return this.#faults;
  }
}
