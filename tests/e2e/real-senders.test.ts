import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { startProcess } from '../../runtime/process/running-process.ts';
import { endWithTests } from '../support/end-with-tests.ts';
import { eventually } from '../support/eventually.ts';
import { addGatewayAndApi } from '../support/gateway-platform.ts';
import { startMosquitto } from '../support/mosquitto.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { startRadioReceiver } from '../support/radio-receiver.ts';

const MANUAL = readFileSync('docs/sensor-formats.md', 'utf8');
const STOP_DEADLINE_MS = 5000;

let platform: TestPlatform;
let broker: Awaited<ReturnType<typeof startMosquitto>>;
let world: Awaited<ReturnType<typeof addGatewayAndApi>>;
const adopted: { sensor: string }[] = [];

before(async () => {
  [platform, broker] = await Promise.all([startPlatform(), startMosquitto()]);
  world = await addGatewayAndApi(platform, ['--mqtt', broker.url]);
});
after(async () => {
  for (const each of [world, broker, platform]) await each[Symbol.asyncDispose]();
});

/** The first match in the manual, with this gateway's address and secret. */
function fromManual(pattern: RegExp): string {
  const [text] = pattern.exec(MANUAL) ?? assert.fail(`the manual has no ${String(pattern)}`);
  return text
    .replace('gateway:8086', world.address)
    .replace('mqtt://broker:1883', broker.url)
    .replace(/\$SECRET|<secret>/, world.secret);
}

/** Runs in a time zone that is far from UTC. */
async function start(name: string, command: string): Promise<AsyncDisposable> {
  const env = { PATH: `${process.env['PATH']}:/usr/sbin`, TZ: 'Asia/Tokyo' };
  const running = await startProcess({ name, command: 'sh', args: ['-c', `exec ${command}`], env });
  endWithTests(running);
  return { [Symbol.asyncDispose]: () => running.stop(STOP_DEADLINE_MS).then(() => undefined) };
}

async function startCollectd(edit = (configuration: string) => configuration): Promise<AsyncDisposable> {
  const path = join(platform.folder, 'collectd.conf');
  await writeFile(path, `${edit(fromManual(/^Hostname [^]*?^<\/Plugin>/m))}\n`);
  return start('collectd', `collectd -f -C ${path}`);
}

async function adopt(sensor: string): Promise<void> {
  adopted.push({ sensor });
  await world.site.adopt([{ sensor }], () => Promise.resolve());
  await world.site.reaches('gateway_devices_adopted', adopted.length);
}

/** Each distinct `<metric> <unit> <value>` whose time is about now. */
async function stored(device: string): Promise<string[]> {
  const { rows } = await world.database.query<{ reading: string }>(
    `SELECT DISTINCT concat_ws(' ', name, unit, value) AS reading FROM all_readings JOIN metrics USING (device_id, metric_id)
     WHERE device_id = $1 AND time BETWEEN now() - interval '10 minutes' AND now() + interval '1 minute'`,
    [device],
  );
  return rows.map(({ reading }) => reading).sort();
}

test("rtl_433's InfluxDB and MQTT outputs fill the same series", async () => {
  const sensor = 'Nexus-TH-1-181';
  const common = ['battery_ok 1', 'humidity %RH 88', 'temperature Cel -3.4'];
  {
    await using receiver = await startRadioReceiver(-3.4);
    await using _rtl433 = await start('rtl_433', `${fromManual(/^rtl_433 -F "influx.*/m)} -d ${receiver.device}`);
    await adopt(sensor);
    await eventually(async () => assert.deepEqual(await stored(sensor), common));
  }
  await using receiver = await startRadioReceiver(23.7);
  await using _rtl433 = await start('rtl_433', `${fromManual(/^rtl_433 -F mqtt.*/m)} -d ${receiver.device}`);
  await eventually(async () => assert.deepEqual(await stored(sensor), [...common, 'temperature Cel 23.7']));
  const { sensors } = await world.site.details();
  assert.deepEqual(
    sensors.filter(({ source }) => source === 'rtl_433').map((each) => each.sensor),
    [sensor],
  );
});

test("collectd's values are stored under its host name", async () => {
  await using _collectd = await startCollectd();
  await adopt('shed');
  await eventually(async () => {
    const readings = (await stored('shed')).join('\n');
    assert.match(readings, /^load_shortterm \d/m);
    assert.match(readings, /^memory_used \d/m);
  });
});

for (const format of ['Command', 'KAIROSDB']) {
  test(`the gateway's page says how to change collectd's format ${format}`, async () => {
    await using _collectd = await startCollectd((configuration) => configuration.replace('"JSON"', `"${format}"`));
    await eventually(async () => {
      const { topics } = await world.site.details();
      const { dropped = [] } = topics.find(({ topic }) => topic === '/sensors/collectd') ?? {};
      assert.match(dropped.join(), new RegExp(`format "${format}".* is not read.*set Format "JSON"`));
    });
  });
}

test('wget and curl answer the challenge, also with a batch of several megabytes', async () => {
  const path = join(platform.folder, 'batch.json');
  const point = { fields: { load: 1 }, name: 'ups', tags: {}, timestamp: Math.floor(Date.now() / 1000) };
  await writeFile(path, `{"metrics":[${JSON.stringify(point).padEnd(5_000_000)}]}`);
  const { address, secret } = world;
  for (const [program, ...args] of [
    ['wget', '--no-proxy', '--tries=1', '-O-', '--user=ana', `--password=${secret}`, `--post-file=${path}`],
    ['curl', '--noproxy', '*', '-fsS', '--anyauth', '-u', `ana:${secret}`, '--data-binary', `@${path}`],
  ] as const) {
    const { stdout } = await promisify(execFile)(program, [...args, `http://${address}/sensors/${program}`]);
    assert.match(stdout, new RegExp(`^Accepted. "${program}" is not adopted`));
  }
});
