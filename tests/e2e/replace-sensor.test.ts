import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Device } from '../../contracts/api/devices.ts';
import { watchAlerts } from '../../testbed/stack/gateway-site.ts';
import { eventually } from '../support/eventually.ts';
import { addGatewayAndApi } from '../support/gateway-platform.ts';
import { startPlatform } from '../support/platform.ts';

test("replaced sensors inherit no unit, keep their limits and raise no dead sensor's alarm, also across a restart", async () => {
  await using platform = await startPlatform();
  await using home = await addGatewayAndApi(platform);
  using alerts = await watchAlerts(platform.stores.redisUrl);
  const { site, database } = home;
  const run = async (line: string) => {
    const { code, stdout, stderr } = await home.telltale(...line.split(' '));
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const send = (messages: Record<string, object>) =>
    Promise.all(Object.entries(messages).map(([id, body]) => home.post(`/sensors/${id}`, JSON.stringify(body))));
  const isActive = async (expected: string[]) => {
    const { rows } = await database.query<{ subject: string }>(
      'SELECT subject FROM alerts WHERE ended_at IS NULL ORDER BY 1',
    );
    assert.deepEqual(
      rows.map(({ subject }) => subject),
      expected,
    );
  };
  const latest = async (device: string) =>
    Object.fromEntries(
      (await home.admin.call<Device>('GET', `/devices/${device}`)).metrics.map(({ name, value }) => [name, value]),
    );

  await site.adopt(
    [
      { sensor: 'fridge', fields: { temp: ['temperature', 'degF'] } },
      { sensor: 'freezer' },
      { sensor: 'sink' },
      { sensor: 'boiler' },
    ],
    () =>
      send({
        fridge: { temp: 41 },
        freezer: { temperature: 4 },
        sink: { water_leak: true },
        boiler: { water_leak: true },
      }),
  );
  await eventually(async () =>
    assert.deepEqual([await latest('fridge'), await latest('sink')], [{ temperature: 5 }, { water_leak: true }]),
  );
  await run('limits set temperature --above 8 --unit Cel');
  await run('limits set water_leak --state on');
  await eventually(() => isActive(['boiler', 'sink']));

  await send({ a: { temp: 20 }, b: { temp: 20 }, c: { leak: false }, d: { temperature: 4 } });
  await eventually(async () => assert.equal((await site.details()).sensors.length, 8));
  await run('gateways adopt home a --device fridge --resume');
  await run('devices replace freezer --sensor b');
  await run('devices replace sink --sensor c');
  assert.match(await run('gateways adopt home d --device boiler --resume'), /watches water_leak, but no field/);
  await eventually(() => isActive(['boiler', 'freezer', 'fridge']));
  await eventually(async () =>
    assert.deepEqual([await latest('fridge'), await latest('sink')], [{ temperature: 20 }, { water_leak: false }]),
  );

  const { rows } = await database.query<{ id: string }>(`SELECT id FROM alerts WHERE subject = 'boiler'`);
  await run(`alerts cancel ${rows[0]?.id} --by ana`);
  const raised = alerts.raised.length;
  for (const [round, severity] of ['Moderate', 'Minor'].entries()) {
    await run(`limits set water_leak --state on --severity ${severity}`);
    await send({ a: { temp: 21 + round }, fridge: { temp: 32 }, sink: { water_leak: true } });
    await eventually(async () => assert.deepEqual(await latest('fridge'), { temperature: 21 + round }));
    if (round > 0) continue;
    await Promise.all([site[Symbol.asyncDispose](), platform.stop('worker')]);
    await Promise.all([site.start(), platform.start('worker')]);
  }
  // The gateway has acted on the last limit once it restates a real alarm for it.
  await send({ c: { leak: true } });
  await eventually(() => isActive(['freezer', 'fridge', 'sink']));
  const countLeaks = async (device: string) =>
    (
      await database.query(
        `SELECT FROM readings JOIN metrics USING (device_id, metric_id) WHERE device_id = $1 AND name = 'water_leak'`,
        [device],
      )
    ).rowCount ?? 0;
  const [ofSink, ofBoiler] = [await countLeaks('sink'), await countLeaks('boiler')];
  await run('limits set water_leak --state on --severity Severe');
  await eventually(async () => assert.ok((await countLeaks('sink')) > ofSink, 'not restated'));
  assert.equal(await countLeaks('boiler'), ofBoiler);
  assert.deepEqual(
    alerts.raised.slice(raised).map(({ devices }) => devices[0]),
    ['sink'],
  );

  // A new board under the same id, in another unit.
  await run('devices replace freezer --sensor b --field temp=temperature:degF');
  await eventually(async () => {
    await send({ b: { temp: 32 } });
    assert.deepEqual(await latest('freezer'), { temperature: 0 });
  });
  await eventually(() => isActive(['fridge', 'sink']));
  assert.equal((await home.admin.call('GET', '/overview'))['new_sensors'], undefined);
});
