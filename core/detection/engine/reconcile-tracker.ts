import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import { nextHardwareChangeUs } from './replaced-hardware.ts';

interface Reconciled extends Pick<RuleTargetDevice, 'zones' | 'tags' | 'status'> {
  /** By the log's clock. */
  readonly untilUs: number;
}

/** Remembers what each device was last reconciled with. A registry record that is loaded anew has other arrays. */
export class ReconcileTracker {
  readonly #byDevice = new Map<string, Reconciled>();
  #rules: RuleIndex | undefined;

  has({ device, zones, tags, status }: RuleTargetDevice, rules: RuleIndex, nowUs: number): boolean {
    const known = this.#byDevice.get(device);
    if (known === undefined || rules !== this.#rules || nowUs >= known.untilUs) return false;
    return known.zones === zones && known.tags === tags && known.status === status;
  }

  add(target: RuleTargetDevice, rules: RuleIndex, nowUs: number): void {
    const { device, zones, tags, status } = target;
    if (rules !== this.#rules) this.#byDevice.clear();
    this.#rules = rules;
    this.#byDevice.set(device, { zones, tags, status, untilUs: nextHardwareChangeUs(target, nowUs) });
  }

  delete(device: string): void {
    this.#byDevice.delete(device);
  }
}
