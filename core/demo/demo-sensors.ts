/** The demo's slow sensors and their sites. The simulator gives them values, and deploy/demo/rules.json their limits. */
import { DAY_MS } from '../time/units.ts';

/** The names say "demo", because a site takes in every device that has its name as a label. */
const OFFICES = { id: 'demo-offices', name: 'Offices (demo)' };
const WAREHOUSE = { id: 'demo-warehouse', name: 'Warehouse (demo)' };
const GARDEN = { id: 'demo-garden', name: 'Garden (demo)' };

export const DEMO_SITES = [OFFICES, WAREHOUSE, GARDEN] as const;

/** The ids continue the stations' numbers, so that they are unlikely to be a user's. */
export const DEMO_SENSORS = [
  { id: 'demo-51-fridge', name: 'Kitchen fridge', site: OFFICES.name },
  { id: 'demo-52-tank', name: 'Water tank', site: GARDEN.name },
  { id: 'demo-53-server-room', name: 'Server room', site: OFFICES.name },
  { id: 'demo-54-office', name: 'Meeting room', site: OFFICES.name },
  { id: 'demo-55-front-door', name: 'Front door', site: OFFICES.name },
  { id: 'demo-56-cold-room', name: 'Cold room', site: WAREHOUSE.name },
  { id: 'demo-57-freezer', name: 'Freezer', site: WAREHOUSE.name },
  { id: 'demo-58-basement', name: 'Basement', site: WAREHOUSE.name },
  { id: 'demo-59-power-meter', name: 'Power meter', site: WAREHOUSE.name },
  { id: 'demo-60-greenhouse', name: 'Greenhouse', site: GARDEN.name },
  { id: 'demo-61-seedlings', name: 'Seedling bench', site: GARDEN.name },
  { id: 'demo-62-pump', name: 'Irrigation pump', site: GARDEN.name },
] as const;
export type DemoSensorId = (typeof DEMO_SENSORS)[number]['id'];

export const DEMO_SENSOR_IDS: readonly string[] = DEMO_SENSORS.map(({ id }) => id);

/** How far back the sensors' history reaches when the demo starts. */
export const DEMO_HISTORY_MS = DAY_MS;
