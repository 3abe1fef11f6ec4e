import type { FormulaRule } from '../../../core/detection/rules/rule.ts';
import type { FormulaFault, FormulaFaults } from '../../../core/health/device-states.ts';
import { findFormulaFault } from '../../../core/health/formula-rule.ts';
import { memoise } from '../../../core/health/memoise.ts';
import type { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readHeldValues } from '../../fleet/readings/read-held-values.ts';

interface FormulaOnDevice {
  readonly rule: FormulaRule;
  readonly device: string;
}

/** Bounds one request to Redis, and the pairs of a formula and a device that one check evaluates again. */
const PAIRS_PER_BATCH = 2000;

/**
 * Evaluates formulas over the workers' checkpoints. A rule's first read covers all its devices, so that no fault is
 * missed. In a large fleet, each later read renews the next batch.
 */
export class FormulaFaultReader {
  readonly #redis: Redis;
  readonly #faults = new WeakMap<FormulaRule, Map<string, FormulaFault>>();
  readonly #covered = new WeakSet<FormulaRule>();
  #start = 0;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** @param ids reads only these rules */
  async read(model: RuleCoverageAnalyser, ids?: ReadonlySet<string>): Promise<FormulaFaults> {
    const rules = model.alerting.filter((rule) => rule.kind === 'formula').filter(({ id }) => ids?.has(id) ?? true);
    const pairs: FormulaOnDevice[] = [];
    const end = this.#start + PAIRS_PER_BATCH;
    let total = 0;
    for (const rule of rules) {
      const devices = model.eligibleDevicesOf(rule);
      const due = this.#covered.has(rule)
        ? devices.slice(Math.max(0, this.#start - total), Math.max(0, end - total))
        : devices;
      for (const { id } of due) pairs.push({ rule, device: id });
      total += devices.length;
    }
    this.#start = end < total ? end : 0;
    for (let first = 0; first < pairs.length; first += PAIRS_PER_BATCH)
      await this.#evaluate(pairs.slice(first, first + PAIRS_PER_BATCH));
    for (const rule of rules) this.#covered.add(rule);
    return this.#faults;
  }

  async #evaluate(pairs: readonly FormulaOnDevice[]): Promise<void> {
    const held = await readHeldValues(this.#redis, [...new Set(pairs.map(({ device }) => device))]);
    const nowUs = Date.now() * 1000;
    for (const { rule, device } of pairs) {
      const faults = memoise(this.#faults, rule, () => new Map<string, FormulaFault>());
      const fault = findFormulaFault(rule, held.get(device), nowUs);
      if (fault === undefined) faults.delete(device);
      else faults.set(device, fault);
    }
  }
}
