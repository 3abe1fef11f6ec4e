import { listZones as list } from '../../../control/fleet/zones/list-zones.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withStores } from '../../stores/with-stores.ts';

export async function listZones(options: OutputOptions): Promise<void> {
  const zones = await withStores((stores) => list(stores, localOperator()));
  const rows = zones.map(({ zone, name, area_km2: area, positions, devices, bbox }) => [
    zone,
    name,
    `${area} km2`,
    String(positions),
    String(devices),
    bbox.map((degrees) => degrees.toFixed(3)).join(','),
  ]);
  const headers = ['zone', 'name', 'area', 'positions', 'devices', 'west,south,east,north'];
  printResult(options, { zones }, zones.length === 0 ? ['no zones'] : formatTable(headers, rows));
}
