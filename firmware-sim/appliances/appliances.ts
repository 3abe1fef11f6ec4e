import { DEMO_SENSORS, type DemoSensorId } from '../../core/demo/demo-sensors.ts';
import type { DevicePlacement } from '../fleet/create-device.ts';
import type { Pack } from '../pack.ts';
import { Fridge } from './fridge.ts';
import { createHistory } from './history.ts';
import { SENSOR_METRICS, type SensorMetric } from './sensor-metrics.ts';
import { createSensorPack } from './sensor-pack.ts';

const FRIDGE_ID: DemoSensorId = 'demo-51-fridge';
const PREMISES = { owner: 'demo-owner-51', lat: 16.87, lon: -99.87 };

export const APPLIANCE_PLACEMENTS: readonly DevicePlacement[] = DEMO_SENSORS.map((sensor) => ({
  ...sensor,
  ...PREMISES,
}));

/** The fridge reports in every period, so that its door responds at once. */
export const APPLIANCE_PERIOD_S = 2;
/** The other sensors take turns, which keeps a day of their readings small. */
const PERIODS_PER_TURN = 10;

/** The demo's slow sensors. */
export class Appliances {
  readonly fridge = new Fridge();
  readonly #historySinceMs: number | undefined;
  #period = 0;

  /** @param historySinceMs when the sensors last reported; undefined sends no history */
  constructor(historySinceMs?: number) {
    this.#historySinceMs = historySinceMs;
  }

  /** Advances by one period, and returns the packs that are due. In the first, every sensor reports, after its history. */
  measure(timeMs: number): readonly Pack[] {
    const isFirst = this.#period === 0;
    const turn = this.#period % PERIODS_PER_TURN;
    this.#period += 1;
    this.fridge.advance(APPLIANCE_PERIOD_S);
    const due = DEMO_SENSORS.filter(
      ({ id }, index) => isFirst || id === FRIDGE_ID || index % PERIODS_PER_TURN === turn,
    );
    const live = due.map(({ id }) =>
      createSensorPack(id, SENSOR_METRICS[id], [timeMs], (metric) => this.#valueOf(id, metric, timeMs)),
    );
    if (!isFirst || this.#historySinceMs === undefined) return live;
    return [...createHistory(this.#historySinceMs, timeMs), ...live];
  }

  #valueOf(id: DemoSensorId, { name, curve }: SensorMetric, timeMs: number): number {
    if (id !== FRIDGE_ID) return curve(timeMs);
    return name === 'door' ? Number(this.fridge.isDoorOpen) : this.fridge.temperature;
  }
}
