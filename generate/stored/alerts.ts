/** Rules of every kind, each with an active alert. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../../testbed/eventually.ts';
import type { Series } from '../../testbed/stored/sensor.ts';
import type { Installation } from './installation.ts';

export const air = (...values: number[]): Series[] => [{ metric: 'air', unit: 'Cel', values }];
const repeat = (count: number, value: (index: number) => number): number[] =>
  Array.from({ length: count }, (_, index) => value(index));
const QUIET = repeat(35, (index) => 4 + (index % 2) / 8);
const at = (lat: number, lon: number): Series[] => [
  { metric: 'lat', unit: 'lat', values: [lat] },
  { metric: 'lon', unit: 'lon', values: [lon] },
];

/** Applies to the devices that have its id as their tag. */
const ruleOf = (id: string, kind: string) => ({
  id,
  kind,
  severity: 'Minor',
  headline: `The ${id} alert`,
  scope: { metrics: ['air'], tags: [id] },
});
export const tooWarm = (id: string) => ({ ...ruleOf(id, 'threshold'), when: 'above', limit: 8, clear_limit: 7 });
/** The formula turns the sign, so a release that compared the reading itself would decide the opposite. */
export const frost = (id: string, tag = id) => ({
  ...ruleOf(id, 'formula'),
  scope: { tags: [tag] },
  formula: '-t',
  inputs: { t: { metric: 'air' } },
  when: 'above',
  limit: 0,
  clear_limit: 0,
});

type Definition = Parameters<Installation['addRule']>[0];

/** The sensor sends once, so that only a checkpoint knows its value afterwards. */
async function raise(site: Installation, rule: Definition, bad: Series[], good: Series[]): Promise<void> {
  await site.addRule(rule);
  const sensor = await site.addSensor(rule.id, { isMobile: rule['kind'] === 'geofence' });
  await site.send(sensor, bad);
  await site.untilAlert(rule.id);
  site.facts.recoveries.push({ rule: rule.id, device: sensor.id, series: good });
}

/** A timer raises it, and an operator has acknowledged it. */
export async function raiseThreshold(site: Installation): Promise<void> {
  // In release 0.1.0, only a later reading ends a duration.
  const warm = site.isSince('0.2.0') ? air(14) : air(14, 14, 14);
  await raise(site, { ...tooWarm('warm'), duration_s: 1 }, warm, air(4));
  const { id } = await site.untilAlert('warm');
  if (site.isSince('0.2.0')) await site.admin.call('PUT', `/alerts/${id}/acknowledgement`, { note: 'On my way' });
  else await site.run(['alerts', 'ack', id, '--by', 'Ana', '--note', 'On my way']);
}

/** The reading is below the limit that is stored beside the definition. */
export async function raiseRange(site: Installation): Promise<void> {
  await raise(site, { ...tooWarm('range'), or_below: { limit: 2, clear_limit: 3 } }, air(-1), air(5));
}

export async function raiseRate(site: Installation): Promise<void> {
  const rule = { ...tooWarm('rising'), kind: 'rate', over_s: 5 };
  await raise(site, rule, air(...repeat(8, (index) => index * 20)), air(...repeat(12, () => 140)));
}

export async function raiseDeviation(site: Installation): Promise<void> {
  const rule = { ...tooWarm('unusual'), kind: 'deviation', measure: 'z_score', long_s: 10, noise_floor: 0.1 };
  await raise(site, rule, air(...QUIET, 60), air(...QUIET));
}

export async function raiseFormula(site: Installation): Promise<void> {
  await raise(site, frost('frost'), air(-5), air(3));
}

export async function raiseGeofence(site: Installation): Promise<void> {
  const corners = [
    [30, 30],
    [31, 30],
    [31, 31],
    [30, 31],
    [30, 30],
  ];
  const geometry = { type: 'Polygon', coordinates: [corners] };
  if (site.isSince('0.2.0')) await site.admin.call('PUT', '/zones/harbour', { name: 'Harbour', area: geometry });
  else {
    const features = [{ type: 'Feature', id: 'harbour', properties: { name: 'Harbour' }, geometry }];
    const file = await site.writeFile('zones.geojson', JSON.stringify({ type: 'FeatureCollection', features }));
    await site.run(['zones', 'import', file]);
  }
  site.facts.answers['/zones/harbour'] = { name: 'Harbour', area: geometry };
  const rule = { ...ruleOf('boat', 'geofence'), scope: { tags: ['boat'] }, zone: 'harbour', when: 'outside' };
  await raise(site, rule, at(32, 32), at(30.5, 30.5));
}

/** Both sensors of a site fall silent, which is an outage since release 0.8.0. */
export async function raiseAbsence(site: Installation): Promise<void> {
  if (site.isSince('0.7.0')) await site.admin.call('PUT', '/sites/barn', { name: 'barn' });
  const sensors = [];
  for (const id of ['barn-1', 'barn-2']) sensors.push(await site.addSensor(id, { tag: 'silent', site: 'barn' }));
  await site.addRule({ ...ruleOf('silent', 'absence'), absent_s: 4 });
  await Promise.all(sensors.map((sensor) => site.send(sensor, air(4))));
  await eventually(async () => {
    const { rowCount } = await site.database.query(`SELECT FROM alerts WHERE rule_id = 'silent' AND state = 'active'`);
    assert.equal(rowCount, sensors.length);
  });
  for (const { id } of sensors) site.facts.recoveries.push({ rule: 'silent', device: id, series: air(4) });
  if (!site.isSince('0.8.0')) return;
  const { id } = await eventually(async () => {
    const { items } = await site.admin.call<{ items: { id: string; state: string; cause: string }[] }>(
      'GET',
      '/outages',
    );
    return items.find(({ state, cause }) => state === 'active' && cause !== 'telltale') ?? assert.fail('no outage');
  }, 60_000);
  await site.admin.call('PUT', `/outages/${id}/acknowledgement`, { note: 'Power cut' });
  site.paths.add(`/outages/${id}`);
}

/** A site with a limit, and a metric with a label and a void. */
export async function raiseSiteLimit(site: Installation): Promise<void> {
  const { admin } = site;
  await admin.call('PUT', '/sites/shop', { name: 'shop' });
  const sensor = await site.addSensor('shop-fridge', { site: 'shop' });
  const limit = { metric: 'air', site: 'shop', above: 8, unit: 'Cel' };
  const { rule } = await admin.call<{ rule: string }>('PUT', '/limits', limit);
  await site.send(sensor, air(3, 14), { stepMs: 600_000 });
  await site.untilAlert(rule);
  site.facts.recoveries.push({ rule, device: sensor.id, series: air(4) });
  await eventually(() => admin.call('PATCH', '/devices/shop-fridge/metrics/air', { label: 'Top shelf' }));
  const [from, to] = [15, 5].map((minutes) => new Date(Date.now() - minutes * 60_000).toISOString());
  await admin.call('POST', '/devices/shop-fridge/voids', { metric: 'air', from, to, reason: 'Probe test' });
  site.paths.add('/sites').add('/limits?site=shop').add('/devices/shop-fridge/voids');
}

/** A meter that has been changed, and has since counted more than its limit. */
export async function raiseConsumption(site: Installation): Promise<void> {
  const sensor = await site.addSensor('meter');
  const water = (...values: number[]): Series[] => [{ metric: 'water', unit: 'm3', values }];
  const changedMs = Date.now() - 3 * 3_600_000;
  await site.send(sensor, water(900, 901, 10, 10), { stepMs: 600_000, endMs: changedMs + 600_000 });
  const restart = { at: new Date(changedMs).toISOString() };
  await eventually(() => site.admin.call('POST', '/devices/meter/metrics/water/restarts', restart));
  const limit = { metric: 'water', device: 'meter', per: 'hour', above: 2, unit: 'm3' };
  const { rule } = await site.admin.call<{ rule: string }>('PUT', '/limits', limit);
  // Only a reading raises the alert, and detection may not know the limit yet.
  let total = 10;
  await eventually(async () => {
    await site.send(sensor, water((total += 3)));
    await delay(500);
    assert.equal((await site.database.query('SELECT FROM alerts WHERE rule_id = $1', [rule])).rowCount, 1);
  });
  site.paths.add('/limits?device=meter');
}

/** Rules without an alert, whose fields are stored beside their definitions, and a muted rule with several versions. */
export async function addQuietRules(site: Installation): Promise<void> {
  await site.addRule(tooWarm('edited'));
  await site.admin.call('PUT', '/rules/edited', { ...tooWarm('edited'), limit: 9 });
  await site.admin.call('POST', '/rules/edited/mutes', { for_s: 86_400 });
  site.facts.answers['/rules/edited'] = { definition: { ...tooWarm('edited'), limit: 9 } };
  site.paths.add('/rules').add('/rules/edited/versions');
  if (site.isSince('0.5.0')) {
    const probes = { absent_s: 600, per_metric: true, removed_probes: ['warm/air'] };
    await site.addRule({ ...ruleOf('probes', 'absence'), ...probes });
  }
  if (site.isSince('0.6.0')) await site.addRule({ ...tooWarm('steps'), kind: 'rate', over_s: 60, sends_changes: true });
}

export const EPICENTRE = { lat: 0, lon: 10 };
const STATIONS = 6;
/** About 11 km, on the equator. */
const RADIUS_DEGREES = 0.1;
const RATE_HZ = 16;
const AXES = ['acc_x', 'acc_y', 'acc_z'];

const SHAKING = {
  kind: 'deviation',
  id: 'shaking',
  scope: { metrics: AXES },
  severity: 'Unknown',
  headline: 'Shaking at one device',
  emits: 'trigger',
  measure: 'sta_lta',
  short_s: 0.5,
  long_s: 10,
  highpass_hz: 0.5,
  noise_floor: 0.0015,
  spike_s: 0.1,
  limit: 9,
  clear_limit: 2,
  clear_after_s: 2,
};
const EARTHQUAKE = {
  kind: 'quorum',
  id: 'earthquake',
  headline: 'Earthquake',
  triggers: ['shaking'],
  k: 4,
  fraction: 0.7,
  within_m: 40_000,
  window_s: 0.5,
  wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000, 10_000, 15_000] },
  severity: 'Moderate',
  clear_after_s: 3600,
};
const EARTHQUAKE_EXTENSIONS = {
  intensity_levels: [{ severity: 'Severe', intensity: 6 }],
  strong_motion: { intensity: 3 },
  adaptive: true,
};

/** Stations in a ring around the epicentre shake for four seconds. */
export async function raiseEarthquake(site: Installation): Promise<void> {
  await site.addRule(SHAKING);
  await site.addRule({ ...EARTHQUAKE, ...(site.isSince('0.3.0') && EARTHQUAKE_EXTENSIONS) });
  const stations = [];
  for (let index = 0; index < STATIONS; index += 1) {
    const angle = (2 * Math.PI * index) / STATIONS;
    const [lat = 0, lon = 0] = [Math.sin(angle), Math.cos(angle)].map((part) => RADIUS_DEGREES * part);
    const position = { lat: +(EPICENTRE.lat + lat).toFixed(4), lon: +(EPICENTRE.lon + lon).toFixed(4) };
    stations.push(await site.addSensor(`station-${index}`, { tag: 'station', position }));
  }
  const wave = (seconds: number, peak: number) => repeat(seconds * RATE_HZ, (index) => (index % 4 < 2 ? peak : -peak));
  const startMs = Math.ceil(Date.now() / 1000) * 1000;
  for (let second = 0; second < 4; second += 1) {
    const values = [...wave(second === 0 ? 15 : 0, 0.001), ...wave(1, 0.2)];
    const series = AXES.map((metric) => ({ metric, unit: 'm/s2', values }));
    const timing = { stepMs: 1000 / RATE_HZ, endMs: startMs + second * 1000 };
    await delay(Math.max(0, timing.endMs - Date.now()));
    await Promise.all(stations.map((station) => site.send(station, series, timing)));
  }
  await site.untilAlert('earthquake');
}
