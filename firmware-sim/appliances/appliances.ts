import type { DevicePlacement } from '../fleet/create-device.ts';
import type { Pack } from '../pack.ts';
import { Fridge } from './fridge.ts';
import { Tank } from './tank.ts';

/** The ids continue the stations' numbers, so that they are unlikely to be a user's. deploy/demo/rules.json names them. */
const FRIDGE_ID = 'demo-51-fridge';
const TANK_ID = 'demo-52-tank';
const KITCHEN = { site: 'Demo', owner: 'demo-owner-51', lat: 16.87, lon: -99.87 };

export const APPLIANCE_PLACEMENTS: readonly DevicePlacement[] = [
  { id: FRIDGE_ID, name: 'Demo fridge', ...KITCHEN },
  { id: TANK_ID, name: 'Demo tank', ...KITCHEN },
];
export const APPLIANCE_PERIOD_S = 2;

const toTenths = (value: number): number => Math.round(value * 10) / 10;

/** The demo's slow sensors. */
export class Appliances {
  readonly fridge = new Fridge();
  readonly #tank = new Tank();

  /** Advances by one period, and returns a pack for each appliance. */
  measure(timeUs: number): readonly Pack[] {
    this.fridge.advance(APPLIANCE_PERIOD_S);
    this.#tank.advance(APPLIANCE_PERIOD_S);
    return [
      {
        deviceId: FRIDGE_ID,
        unit: 'Cel',
        metrics: ['temperature', 'door'],
        booleanMetrics: ['door'],
        readings: [
          [0, timeUs, toTenths(this.fridge.temperature)],
          [1, timeUs, Number(this.fridge.isDoorOpen)],
        ],
      },
      {
        deviceId: TANK_ID,
        unit: '/100',
        // Not `level`: a user's rule for a level in metres would be refused while only this device sends one.
        metrics: ['fill_level'],
        readings: [[0, timeUs, toTenths(this.#tank.levelPercent)]],
      },
    ];
  }
}
