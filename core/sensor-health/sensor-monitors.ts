import { SensorMonitor, type SensorState } from './sensor-monitor.ts';
import type { SensorRole } from './sensor-problems.ts';

export class SensorMonitors {
  readonly #monitors = new Map<string, SensorMonitor>();
  readonly #changed = new Set<string>();

  constructor(states: Iterable<readonly [device: string, state: SensorState]> = []) {
    for (const [device, state] of states) this.#monitors.set(device, new SensorMonitor(state));
  }

  of(device: string): SensorMonitor {
    let monitor = this.#monitors.get(device);
    if (monitor === undefined) this.#monitors.set(device, (monitor = new SensorMonitor()));
    return monitor;
  }

  find(device: string): SensorMonitor | undefined {
    return this.#monitors.get(device);
  }

  assess(device: string, role: SensorRole): void {
    this.of(device).assess(role);
    this.#changed.add(device);
  }

  takeChanged(): ReadonlyMap<string, SensorState> {
    const changed = new Map([...this.#changed].map((device) => [device, this.of(device).state]));
    this.#changed.clear();
    return changed;
  }
}
