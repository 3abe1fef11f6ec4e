import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { jobDetailsSchema } from '../../../contracts/api/jobs.ts';
import { pastEarthquakesSchema } from '../../../contracts/api/past-earthquakes.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { JobPayloadStore } from '../../../control/system/jobs/job-payloads.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { FdsnServer } from '../../../testbed/seismic/fdsn-server.ts';
import { temporaryFolderWith } from '../../support/miniseed-folder.ts';
import { openApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { serveEarthquake } from '../../support/served-earthquake.ts';

test('the command resumes after a bad station, and its folder gives the same alert in a backtest', async () => {
  await using centre = await serveEarthquake();
  using cache = temporaryFolderWith({});
  const run = async (place: string) => {
    const args = ['--place', place, '--data-centre', centre.url, '--folder', cache.path, '--json'];
    const { stdout, stderr } = await runTelltale(['past-earthquakes', ...args], {});
    const { earthquakes, problems } = pastEarthquakesSchema.parse(JSON.parse(stdout || assert.fail(stderr)));
    return { ...earthquakes[0], problems };
  };
  centre.intercept = ({ pathname, searchParams }, response) =>
    pathname.includes('dataselect') &&
    /[AB]/.test(searchParams.get('station') ?? '') &&
    Boolean(response.end('<html>'));
  const first = await run('Far,1.2,0');
  assert.deepEqual([first.outcome, first.stations], ['no-data', ['XX.C', 'XX.D']]);
  assert.match(first.problems.join(), /Z: XX\.A: waveforms.mseed is truncated or not miniSEED[^/]*XX\.B/);
  const folder = join(cache.path, readdirSync(cache.path)[0] ?? '');
  assert.deepEqual(readdirSync(folder), ['XX.C', 'XX.D']);

  centre.intercept = () => false;
  centre.omitsChannelSensitivity = true;
  const { channels } = centre;
  const faults: Readonly<Record<string, object>> = { 'XX.A': { sensitivity: 1.02 }, 'XX.B': { outputUnit: 'V' } };
  centre.channels = channels.map((channel) => ({ ...channel, ...faults[channel.id.slice(0, 4)] }));
  const contradicted = await run('Far,1.2,0');
  assert.deepEqual(contradicted.stations, ['XX.C', 'XX.D']);
  assert.match(
    contradicted.problems.join(),
    /Skipped XX\.A: .* may be in volts.*Skipped XX\.B\..* needs one in counts/,
  );

  centre.channels = channels;
  centre.requests.length = 0;
  const second = await run('Far,1.2,0');
  const downloads = centre.requests.filter(({ pathname }) => pathname.includes('dataselect'));
  assert.deepEqual(
    downloads.map(({ searchParams }) => searchParams.get('station')),
    ['A', 'B'],
  );
  assert.deepEqual(
    [second.outcome, second.stations?.length, second.measured, second.problems],
    ['warned', 4, undefined, []],
  );

  const backtest = await runTelltale(['backtest', '--miniseed', folder, '--feed-delay', '5'], {});
  const later = new Date(Date.parse(second.alerted_at ?? '') + 2000).toISOString();
  assert.match(backtest.stdout, new RegExp(`warned at  ${later}[^]*record arrives 5 s after it is full`));
});

test('the command ranks by shaking, and does not call an earthquake without waveforms undetected', async () => {
  await using centre = await new FdsnServer().start();
  using cache = temporaryFolderWith({});
  const listed = { lon: 0, depthKm: 10, place: '' };
  centre.earthquakes = [
    { ...listed, id: 'far', time: '2021-01-01T00:00:00', lat: 2.5, magnitude: 6 },
    { ...listed, id: 'weak', time: '2022-01-01T00:00:00', lat: 2, magnitude: 4 },
    { ...listed, id: 'near', time: '2023-01-01T00:00:00', lat: 0.1, magnitude: 5 },
  ];
  const args = ['past-earthquakes', '--place', '0,0', '--data-centre', centre.url, '--folder', cache.path];
  const { stdout } = await runTelltale([...args, '--count', '2'], {});
  assert.match(stdout, /\n2023.* no data .*no station within 30 km\n2021.* no data .*\n\n[^]*terms apply/);
  assert.doesNotMatch(stdout, /too recent/);
  const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 19);
  centre.earthquakes = [
    { ...listed, id: 'new', time: yesterday, lat: 0.1, magnitude: 5 },
    { ...listed, id: 'odd', time: '2021-01-01T00:00:00', lat: 0.1, magnitude: 7, depthKm: NaN },
  ];
  const explained = await runTelltale(args, {});
  assert.match(explained.stdout, /odd M7.0 .*invalid depth[^]*too recent for the archives.* Try again after 2/);
  centre.intercept = (_url, response) => Boolean(response.writeHead(404).end());
  const failed = await runTelltale(args, {});
  assert.deepEqual([failed.code, /no catalogue could be read.*404/.test(failed.stderr)], [1, true]);
});

test('a job replays past earthquakes, behind the address guard', async () => {
  await using centre = await serveEarthquake();
  using cache = temporaryFolderWith({});
  await using api = await openApi();
  const token = await api.signInAs({ handle: 'dora', role: 'admin' });
  await api.ask('POST', '/v1/named-places', { token, body: { name: 'Town', lat: 0.1, lon: 0.1 } });
  const french = { name: 'Epos-France', stations: true, catalogue: false, seedlink: 'rtserve.resif.fr' };
  const stored = ['https://ws.resif.fr', 'https://seisdata.epos-france.fr'].map((url) => ({ ...french, url }));
  await api.stores.database.query('INSERT INTO data_centres (definition) VALUES ($1)', [{ items: stored }]);
  assert.deepEqual((await api.ask('GET', '/v1/data-centres', { token })).body, { items: stored.slice(1) });
  await api.ask('PUT', '/v1/data-centres', { token, body: { items: [{ name: 'Local', url: centre.url }] } });
  const start = () => api.ask('POST', '/v1/named-places/town/past-earthquakes', { token });
  const finish = async (settings: Readonly<Record<string, string>>) => {
    await using _jobs = await runJobs(api, { XDG_CACHE_HOME: cache.path, ...settings });
    const { id } = (await start()).body as { id: string };
    return await eventually(async () => {
      const job = jobDetailsSchema.parse((await api.ask('GET', `/v1/jobs/${id}`, { token })).body);
      return job.ended_at === null ? assert.fail(job.state) : job;
    });
  };

  assert.match((await finish({})).problem ?? '', /no catalogue could be read/);
  assert.equal(centre.requests.length, 0);

  const { id, kind, result } = await finish({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' });
  const [{ outcome, measured } = assert.fail()] = pastEarthquakesSchema.parse(result).earthquakes;
  assert.deepEqual([kind, outcome, measured?.station], ['past-earthquakes', 'too-late', 'XX.A']);
  assert.ok((measured?.intensity ?? 0) > 5);
  const { redis } = api.stores;
  const key = `{tt:jobs}:people:${id}`;
  const data = (await redis.hget(key, 'data')) ?? '';
  assert.match(data, /"kind":"past-earthquakes"/);
  // As release 0.6.0 stores the job and its result.
  await redis.hset(key, 'data', data.replace('past-earthquakes', 'rule-backtest'));
  const released = jobDetailsSchema.parse((await api.ask('GET', `/v1/jobs/${id}`, { token })).body);
  assert.deepEqual([released.kind, released.result], [kind, result]);
  assert.equal(await redis.exists(redisKeys.jobPayload('result', id)), 0);

  // As release 0.9.0 stores the result, and then as 0.7.0 does after running the job again.
  const payloads = new JobPayloadStore(redis, api.accounts.keyRing);
  const readResult = async () =>
    jobDetailsSchema.parse((await api.ask('GET', `/v1/jobs/${id}`, { token })).body).result;
  await payloads.drop('report', id);
  await payloads.write('result', id, result);
  assert.deepEqual(await readResult(), result);
  const repeated = { ...result, earthquakes: [] };
  await payloads.write('report', id, repeated);
  assert.deepEqual(await readResult(), repeated);
});
