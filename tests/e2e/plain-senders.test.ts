import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { InfluxDB, Point, setLogger } from '@influxdata/influxdb-client';
import { Redis } from 'ioredis';
import { readRules } from '../../cli/rules-file.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { GatewaySite, watchAlerts } from '../../testbed/stack/gateway-site.ts';
import { endWithTests } from '../support/end-with-tests.ts';
import { eventually } from '../support/eventually.ts';
import { startMosquitto } from '../support/mosquitto.ts';
import { startPlatform } from '../support/platform.ts';

const SECRET = 'a-secret-of-20-chars';
const BATCH_LINES = 5000;
const RULE = {
  kind: 'threshold',
  id: 'warm',
  headline: 'Warm',
  scope: { metrics: ['temperature'] },
  severity: 'Severe',
  when: 'above',
  limit: 20,
  clear_limit: 20,
};
const PYTHON_SENDER = `
import sys
from influxdb import InfluxDBClient
client = InfluxDBClient("127.0.0.1", int(sys.argv[1]), "ana", sys.argv[2], "home", gzip=True)
client.ping()
client.create_database("home")
client.write_points([{"measurement": "climate", "tags": {"host": "python"}, "fields": {"temperature": float(sys.argv[3])}}])
`;

const run = promisify(execFile);

test("curl, mosquitto_pub and InfluxDB's clients are discovered, adopted and alert", async () => {
  await using platform = await startPlatform();
  await using broker = await startMosquitto();
  await platform.start('api');
  const { consoleUrl, folder } = platform;
  const { redisUrl, databaseUrl } = platform.stores;
  await writeFile(join(folder, 'rules.json'), JSON.stringify([RULE]));
  await writeFile(join(folder, 'secret'), SECRET);
  await platform.register((registry) => registry.applyRules(readRules(join(folder, 'rules.json'))));
  const redis = new Redis(redisUrl);
  using _redis = { [Symbol.dispose]: () => redis.disconnect() };
  const database = openPostgresPool(
    { url: databaseUrl, name: 'test', maxConnections: 4 },
    createLogger('test', 'silent'),
  );
  await using _database = { [Symbol.asyncDispose]: () => closePostgresPool(database) };
  using alerts = await watchAlerts(redisUrl);
  const port = String(await findFreePort());
  const url = `http://127.0.0.1:${port}`;
  await using site = await GatewaySite.open(
    { stores: { database, redis }, redisUrl, consoleUrl, folder, onStart: endWithTests },
    'home',
    ['--mqtt', broker.url, '--webhook-port', port, '--webhook-secret-file', join(folder, 'secret')],
  );
  const logger = setLogger({ error: () => undefined, warn: () => undefined });
  using _logger = { [Symbol.dispose]: () => void setLogger(logger) };
  const influx = new InfluxDB({ url, token: SECRET });

  const sendAll = async (temperature: number): Promise<void> => {
    const json = JSON.stringify({ temperature });
    await fetch(`${url}/sensors/fahrenheit?p=${SECRET}`, { method: 'POST', body: '{"temperature": 50}' });
    await run('curl', ['-fsS', '-H', `Authorization: Bearer ${SECRET}`, '-d', json, `${url}/sensors/curl`]);
    await run('mosquitto_pub', ['-L', `${broker.url}/sensors/mosquitto`, '-m', json]);
    await run('/usr/bin/python3', ['-c', PYTHON_SENDER, port, SECRET, String(temperature)]);
    const writer = influx.getWriteApi('org', 'bucket');
    writer.writePoint(new Point('climate').tag('device', 'javascript').floatField('temperature', temperature));
    await writer.close();
  };
  const senders = ['curl', 'javascript', 'mosquitto', 'python'];
  // The sender in °F must not alert, even by the value that was taken as °C before its adoption.
  await site.adopt(
    [
      ...senders.map((sensor) => ({ sensor })),
      { sensor: 'fahrenheit', fields: { temperature: ['temperature', 'degF'] } },
    ],
    () => sendAll(4),
  );
  const storedFahrenheit = async () =>
    (
      await database.query<{ value: number }>(
        `SELECT value FROM all_readings WHERE device_id = 'fahrenheit' ORDER BY time`,
      )
    ).rows;
  await eventually(async () => assert.deepEqual(await storedFahrenheit(), [{ value: 10 }]));
  await fetch(`${url}/sensors/fahrenheit?p=${SECRET}`, { method: 'POST', body: '{"temperature": 41}' });
  await eventually(async () => assert.deepEqual(await storedFahrenheit(), [{ value: 10 }, { value: 5 }]));
  await sendAll(31.5);
  await eventually(() => assert.deepEqual(alerts.raised.flatMap(({ devices }) => devices).sort(), senders));

  // A full batch after an outage has one bad line. The client gives up on it at once, and the rest survives a crash.
  const writer = influx.getWriteApi('org', 'bucket', 's', { batchSize: BATCH_LINES + 2 });
  const startS = Math.floor(Date.now() / 1000) - BATCH_LINES;
  writer.writeRecord('tank,device=javascript level=high');
  for (let index = 0; index < BATCH_LINES; index += 1)
    writer.writeRecord(`tank,device=javascript level=1 ${startS + index}`);
  await assert.rejects(writer.flush(), /partial write: Line 1: "level" is "high"/);
  assert.equal(writer.dispose(), 0, 'lines wait for a retry');
  await site.kill9();
  await site.start();
  await eventually(async () => {
    const { rows } = await database.query<{ count: number }>(
      `SELECT count(*)::int FROM all_readings JOIN metrics m USING (device_id, metric_id) WHERE m.name = 'tank_level'`,
    );
    assert.deepEqual(rows, [{ count: BATCH_LINES }]);
  });
  await fetch(`${url}/write?u=ana&p=${SECRET}`, { method: 'POST', body: 'm,host=python v=1\nbad' });
  await eventually(async () => {
    const details = await site.details();
    assert.match(details.sensors.find(({ sensor }) => sensor === 'python')?.dropped?.[0]?.reason ?? '', /^Line 2: /);
    assert.doesNotMatch(JSON.stringify(details), new RegExp(SECRET));
  });
});
