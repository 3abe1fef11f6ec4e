import { addPlace } from '../../control/alerting/places/change-places.ts';
import { importZones } from '../../control/fleet/zones/import-zones.ts';
import { parseManifest } from '../../cli/fleet/manifests/register-fleet.ts';
import { readRules } from '../../cli/rules-file.ts';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import type { ParsedZone } from '../../core/geo/zone-collection.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { Registry } from '../../testbed/registry/registry.ts';

const RULES = 'deploy/rules/earthquake.json';

/** Town names of the OpenEEW stations, by replay device id. */
const NAMES: Readonly<Record<string, string>> = {
  'openeew-000': 'Mexico City',
  'openeew-001': 'Puerto Ángel',
  'openeew-006': 'Ometepec',
  'openeew-008': 'Copala',
  'openeew-009': 'Cruz Grande',
  'openeew-011': 'Acapulco',
  'openeew-012': 'Tapanatepec',
  'openeew-014': 'Acapulco Norte',
  'openeew-015': 'Coyuca',
  'openeew-017': 'Tecpan',
  'openeew-018': 'San Luis',
  'openeew-020': 'Petatlán',
  'openeew-023': 'Zihuatanejo',
};

const PLACES = [
  { name: 'Mexico City', lat: 19.433, lon: -99.133 },
  { name: 'Acapulco', lat: 16.853, lon: -99.823 },
] as const;

/** West, south, east, north. */
const ZONES = {
  'Costa Chica': [-99.25, 15.9, -97.2, 17],
  Acapulco: [-100.2, 16.6, -99.3, 17.2],
  'Costa Grande': [-101.8, 17.1, -100.3, 17.9],
  'Costa de Oaxaca': [-97.1, 15.5, -96, 16.2],
  Istmo: [-95.5, 16, -93.6, 16.8],
  'Valle de México': [-99.6, 19, -98.8, 19.8],
} as const;

function drawZones(): readonly ParsedZone[] {
  return Object.entries(ZONES).map(([name, [west, south, east, north]]) => {
    const ring: [number, number][] = [
      [west, south],
      [east, south],
      [east, north],
      [west, north],
      [west, south],
    ];
    const id = name.toLowerCase().normalize('NFD').replaceAll(/\p{M}/gu, '').replaceAll(' ', '-');
    return { id, name, area: { type: 'MultiPolygon', coordinates: [[ring]] } };
  });
}

/** Registers a replay's devices like a real installation: with names, zones and the Actual status. */
export async function registerReplayDevices(
  { databaseUrl: url, redisUrl }: { readonly databaseUrl: string; readonly redisUrl: string },
  manifest: string,
): Promise<void> {
  await using database = openDatabase(url);
  const registry = new Registry(database);
  valueOf(await importZones({ database }, ADMIN, drawZones()));
  for (const place of PLACES) valueOf(await addPlace({ database }, ADMIN, place));
  const recorded = parseManifest(manifest).map((device) => ({ ...device, status: 'Actual' as const }));
  const isRecorded = (id: string): boolean => recorded.some((device) => device.id === id);
  await registry.registerDevices(recorded);
  for (const [id, name] of Object.entries(NAMES)) if (isRecorded(id)) await registry.describeDevice(id, { name });
  await waitForProjection(redisUrl, await registry.applyRules(readRules(RULES)));
}
