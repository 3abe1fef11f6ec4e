/** What accumulates over time: ended alerts, a signed-off report, packed days, the track record and finished jobs. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type * as packing from '../../control/system/chunks/pack-closed-days.ts';
import { DEFAULT_SHARD_COUNT } from '../../contracts/redis/shard.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { eventually } from '../../testbed/eventually.ts';
import { FdsnServer } from '../../testbed/seismic/fdsn-server.ts';
import { air, EPICENTRE, frost, tooWarm } from './alerts.ts';
import type { Installation } from './installation.ts';

const dateOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** A cellar's morning, which arrives late and has a warm hour. Then its alerts are raised live, and end. */
export async function liveThroughDay(site: Installation): Promise<void> {
  const { admin } = site;
  await site.addRule(tooWarm('cellar'));
  if (site.isSince('0.6.0')) await site.addRule(frost('cellar-frost', 'cellar'));
  const sensor = await site.addSensor('cellar');
  for (let hour = 8; hour >= 1; hour -= 1) {
    const values = Array.from({ length: 12 }, (_, index) => (hour === 4 ? 11 : 4) + index / 10);
    // Uneven steps keep the readings out of chunks, so that they are packed.
    for (const [index, value] of values.entries())
      await site.send(sensor, air(value), { endMs: Date.now() - hour * 3_600_000 + index * 240_000 });
  }
  if (site.isSince('0.4.0')) {
    const dates = { calibrated_on: dateOf(Date.now()), due_on: dateOf(Date.now() + 365 * DAY_MS) };
    const calibration = { metric: 'air', offset: -0.3, certificate: 'C-1042', ...dates };
    await eventually(() => admin.call('POST', '/devices/cellar/calibrations', calibration));
    site.paths.add('/devices/cellar/calibrations');
  }
  await site.send(sensor, air(14));
  const { id } = await site.untilAlert('cellar');
  if (site.isSince('0.2.0')) {
    await admin.call('PUT', `/alerts/${id}/acknowledgement`, {});
    await admin.call('POST', `/alerts/${id}/comments`, { text: 'The door was open' });
    await admin.call('PUT', `/alerts/${id}/cause`, { text: 'Delivery' });
  }
  await site.send(sensor, air(-2));
  if (site.isSince('0.6.0')) await site.untilAlert('cellar-frost');
  await site.send(sensor, air(4));
  await eventually(async () => {
    const { rowCount } = await site.database.query(`SELECT FROM alerts WHERE state = 'active'`);
    assert.equal(rowCount, 0);
  });
}

export async function cancelAlert(site: Installation): Promise<void> {
  await site.addRule(tooWarm('mistaken'));
  await site.send(await site.addSensor('mistaken'), air(14));
  const { id } = await site.untilAlert('mistaken');
  if (site.isSince('0.2.0')) await site.admin.call('POST', `/alerts/${id}/cancellation`, { reason: 'Bench test' });
  else await site.run(['alerts', 'cancel', id, '--by', 'Ana', '--note', 'Bench test']);
  await site.untilAlert('mistaken', 'cancelled');
}

/** Signs off the cellar's day, and packs it. */
export async function closeDay(site: Installation, dayMs: number): Promise<void> {
  const period = { from: dateOf(dayMs), to: dateOf(dayMs), time_zone: 'UTC' };
  const path = `/readings/report?${new URLSearchParams({ device: 'cellar', ...period }).toString()}`;
  await site.admin.call('PUT', '/readings/report/premises', { name: 'Corner shop', address: '1 Main Street' });
  const { devices } = await site.admin.call<{ devices: { digest: string }[] }>('GET', path);
  const reviewed = [{ id: 'cellar', metrics: ['air'], digest: devices[0]?.digest }];
  await site.admin.call('POST', '/readings/report/reviews', { ...period, devices: reviewed, note: 'Checked' });
  site.paths.add(path);

  // The worker calls the same function, but only after two minutes.
  const module = join(site.options.tree, 'control/system/chunks/pack-closed-days.js');
  const { packClosedDays } = (await import(module)) as typeof packing;
  const options = { endedByMs: Date.now() - DAY_MS, shardCount: DEFAULT_SHARD_COUNT };
  assert.ok((await packClosedDays({ database: site.database }, options)) > 0, 'nothing was packed');
}

export async function manageDevices(site: Installation): Promise<void> {
  const { admin } = site;
  await site.send(await site.addSensor('serviced'), air(4));
  const maintenance = { ends_at: new Date(Date.now() + DAY_MS).toISOString(), note: 'Defrosting' };
  await admin.call('POST', '/device-actions', { action: 'start-maintenance', devices: ['serviced'], ...maintenance });
  site.paths.add('/maintenance-periods');
  if (site.isSince('0.4.0')) {
    await eventually(() => admin.call('PUT', '/devices/serviced/limits', { metric: 'air', range: { min: 2, max: 8 } }));
    site.paths.add('/devices/serviced/limits');
  }
  if (site.isSince('0.6.0')) site.paths.add('/readings/latest?device=warm');
  if (!site.isSince('0.7.0')) return;
  await admin.call('POST', '/devices', { id: 'erased' });
  await admin.call('POST', '/devices/erased/erasure', { reason: 'Bench test' });
  await eventually(() => assert.rejects(admin.call('GET', '/devices/erased'), /: 404 /));
}

async function runJob(site: Installation, path: string, body?: object): Promise<void> {
  const { id } = await site.admin.call<{ id: string }>('POST', path, body);
  await eventually(async () => {
    const job = await site.admin.call('GET', `/jobs/${id}`);
    assert.equal(job['state'], 'done', JSON.stringify(job));
  });
  site.paths.add(`/jobs/${id}`);
}

export async function runBacktest(site: Installation): Promise<void> {
  await runJob(site, '/rules/backtests', { rule: tooWarm('cellar'), period: 'week' });
}

/** A named place, and since release 0.5.0 a catalogue that lists the active earthquake and an earlier one. */
export async function followCatalogue(site: Installation): Promise<void> {
  const { admin } = site;
  const { id } = await admin.call<{ id: string }>('POST', '/named-places', { name: 'Town', lat: 0.05, lon: 10.05 });
  site.paths.add('/named-places');
  if (!site.isSince('0.5.0')) return;
  await using server = await new FdsnServer().start();
  const raisedMs = Number((await site.untilAlert('earthquake')).raised) * 1000;
  server.earthquakes = [raisedMs - 3000, raisedMs - DAY_MS].map((ms, index) => ({
    id: `quake-${index}`,
    time: new Date(ms).toISOString().slice(0, -1),
    ...EPICENTRE,
    depthKm: 10,
    magnitude: 5,
    place: 'Near Town',
  }));
  const centre = { name: 'Observatory', url: server.url };
  await admin.call('PUT', '/data-centres', { items: [{ ...centre, catalogue: true, stations: true }] });
  await admin.call('PATCH', '/track-record/settings', { catalogue: centre, public: true });
  site.paths.add('/data-centres').add('/track-record');
  await eventually(async () => {
    const record = await admin.call<{ entries: { official: unknown }[] }>('GET', '/track-record');
    assert.ok(
      record.entries.some(({ official }) => official !== null),
      JSON.stringify(record),
    );
  }, 90_000);
  await runJob(site, `/named-places/${id}/past-earthquakes`);
}
