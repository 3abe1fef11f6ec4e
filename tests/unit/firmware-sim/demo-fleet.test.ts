import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { feature } from 'topojson-client';
import type { GeometryCollection, Topology } from 'topojson-specification';
import { parseManifest } from '../../../cli/fleet/manifests/register-fleet.ts';
import { readRulesToApply } from '../../../cli/rules-file.ts';
import { findTownsAround } from '../../../control/alerting/places/gazetteer.ts';
import { DEMO_TOWN_RADIUS_M } from '../../../control/notifications/subscribers/public-history.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { expectedIntensity, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { prepareScenarioFleet } from '../../../firmware-sim/prepare-fleet.ts';
import { formatFleetManifest } from '../../../firmware-sim/fleet/manifest.ts';
import { placeDemoFleet } from '../../../firmware-sim/fleet/place-demo-fleet.ts';
import { DEMO_QUAKES } from '../../../firmware-sim/scenarios/demo-sources.ts';

/** Outlines of Mexico in the data that the console's map is built from. */
function loadOutlines(): readonly (readonly number[][])[] {
  const file = createRequire(import.meta.url).resolve('world-atlas/countries-10m.json');
  const world = JSON.parse(readFileSync(file, 'utf8')) as Topology<{ countries: GeometryCollection }>;
  const { geometry } = feature(
    world,
    world.objects.countries.geometries.find(({ id }) => id === '484')!,
  ) as GeoJSON.Feature;
  assert.ok(geometry.type === 'MultiPolygon');
  return geometry.coordinates.flat();
}

function isInside(rings: ReturnType<typeof loadOutlines>, { lat, lon }: Position): boolean {
  const crossings = rings.flatMap((ring) =>
    ring.filter(([x = 0, y = 0], index) => {
      const [toX = 0, toY = 0] = ring.at(index - 1)!;
      return y > lat !== toY > lat && lon < x + ((lat - y) / (toY - y)) * (toX - x);
    }),
  );
  return crossings.length % 2 === 1;
}

async function createFolder(t: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-demo-fleet-'));
  t.after(() => rm(folder, { recursive: true }));
  return folder;
}

/** Prepares a scenario's fleet in the folder, and returns its manifest. */
function manifestOf(folder: string, scenario: string, deviceCount = 2): string {
  const { fleet, devices, names } = prepareScenarioFleet({ folder, deviceCount, seed: 1, scenario, attack: 'none' });
  fleet[Symbol.dispose]();
  return formatFleetManifest(devices, names);
}

test('every station is at least a kilometre inland on the map, and the epicentres are offshore', () => {
  const outlines = loadOutlines();
  const wet = placeDemoFleet(50).filter(({ lat, lon }) =>
    [-0.01, 0.01].some(
      (step) => !isInside(outlines, { lat: lat + step, lon }) || !isInside(outlines, { lat, lon: lon + step }),
    ),
  );
  assert.deepEqual(wet, []);
  assert.deepEqual(
    DEMO_QUAKES.filter((source) => isInside(outlines, source)),
    [],
  );
});

test("every earthquake is strong enough to sound at the public page's first place", () => {
  const [town] = findTownsAround(placeDemoFleet(50), DEMO_TOWN_RADIUS_M);
  assert.ok(town);
  for (const quake of DEMO_QUAKES) {
    const intensity = expectedIntensity(quake.magnitude, distanceM(quake, town.position));
    assert.ok(intensity >= MIN_WARNING_INTENSITY, `M${quake.magnitude} has intensity ${intensity} in ${town.name}`);
  }
});

test('a new demo registers named stations, and the same ones at the next start', async (t) => {
  const folder = await createFolder(t);
  const first = manifestOf(folder, 'demo');
  assert.deepEqual(
    parseManifest(first).map(({ id, name }) => `${id} ${name}`),
    ['demo-01 Zihuatanejo', 'demo-02 San Jeronimito'],
  );
  manifestOf(folder, 'quake');
  assert.equal(manifestOf(folder, 'demo'), first);
  assert.throws(() => manifestOf(folder, 'demo', 51), /has 50 stations/);
});

test('a demo that 0.2.0 installed keeps its devices, keys and positions', async (t) => {
  const folder = await createFolder(t);
  await copyFile('tests/fixtures/0.2.0/demo/sim.json', join(folder, 'sim.json'));
  const registered = readFileSync('tests/fixtures/0.2.0/demo/manifest.json', 'utf8');
  assert.deepEqual(JSON.parse(manifestOf(folder, 'demo')), JSON.parse(registered));
});

test("the demo's seismic rules are the shipped ones, with a baseline that is ready for the first earthquake", () => {
  const values = (path: string) =>
    readRulesToApply(path).map((rule) => ({ ...rule, id: '', status: '', triggers: [], cap: {}, long_s: 0 }));
  const seismic = values('deploy/demo/rules.json').filter(({ kind }) => kind !== 'threshold');
  assert.deepEqual(seismic, values('deploy/rules/earthquake.json'));
});
