import { SensorHealthMonitor, type SensorHealthState } from './sensor-monitor.ts';
import type { SensorUsage } from './sensor-problems.ts';

export class SensorHealthMonitors {
  readonly #monitors = new Map<string, SensorHealthMonitor>();
  readonly #changed = new Set<string>();

  constructor(states: Iterable<readonly [device: string, state: SensorHealthState]> = []) {
    for (const [device, state] of states) this.#monitors.set(device, new SensorHealthMonitor(state));
  }

  get all(): ReadonlyMap<string, SensorHealthMonitor> {
    return this.#monitors;
  }

  of(device: string): SensorHealthMonitor {
    let monitor = this.#monitors.get(device);
    if (monitor === undefined) this.#monitors.set(device, (monitor = new SensorHealthMonitor()));
    return monitor;
  }

  find(device: string): SensorHealthMonitor | undefined {
    return this.#monitors.get(device);
  }

  reset(device: string): void {
    this.#monitors.delete(device);
  }

  /** Unlike `reset`, it leaves nothing to save. */
  forget(device: string): void {
    this.reset(device);
    this.#changed.delete(device);
  }

  assess(device: string, role: SensorUsage): void {
    this.of(device).assess(role);
    this.#changed.add(device);
  }

  takeChanged(): ReadonlyMap<string, SensorHealthState> {
    const changed = new Map([...this.#changed].map((device) => [device, this.of(device).state]));
    this.#changed.clear();
    return changed;
  }
}
