import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { fingerprint } from '../../services/gateway/sources/names.ts';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { needs } from '../support/compat/upgrade-checks.ts';
import { eventually } from '../support/eventually.ts';
import { addGatewayAndApi } from '../support/gateway-platform.ts';
import { startPlatform } from '../support/platform.ts';

test(
  'a gateway of 0.7.0 alerts, and its sensors get their units once it is upgraded',
  await needs('0.7.0'),
  async () => {
    await using platform = await startPlatform();
    await using world = await addGatewayAndApi(
      platform,
      [],
      join(await buildRelease('0.7.0'), 'services/gateway/main.js'),
    );
    const { admin, site, telltale, post } = world;
    const send = (co2: number) =>
      post('/sensors/office', JSON.stringify({ co2, co2_unit: 'ppm', temperature_F: 68, flow: 1.9 }));
    const shows = (pattern: RegExp) =>
      eventually(async () => assert.match((await telltale('devices', 'show', 'office')).stdout, pattern));
    await site.adopt([{ sensor: 'office', fields: { flow: ['flow', 'l/min'] } }], () => send(600));
    await shows(/co2 +600 +ppm/);
    await shows(/flow +1\.9 +l\/min/);
    await shows(/temperature +20 +Cel/);
    await eventually(async () => assert.match(JSON.stringify(await admin.call('GET', '/health')), /gateway-outdated/));

    const asked = await telltale('limits', 'set', 'co2', '--above', '1000');
    assert.match(asked.stderr, /--unit is needed, because co2 is shown in ppm/);
    assert.equal((await telltale('limits', 'set', 'co2', '--above', '1000', '--unit', 'ppm')).code, 0);
    await send(1800);
    await eventually(async () => assert.match((await telltale('alerts', 'list')).stdout, /CO2 too high/));

    await site[Symbol.asyncDispose]();
    site.program = compiledProgramPath('services/gateway/main.js');
    await site.start();
    await send(700);
    await shows(/temperature +68 +degF/);
    const { stderr } = await telltale('limits', 'set', 'temperature', '--above', '80');
    assert.match(stderr, /alerts when above 80 degF/);
  },
);

test(
  'sensors with names outside ASCII keep the ids, names and units of 0.7.0, also on the gateway that replaces theirs',
  await needs('0.7.0'),
  async () => {
    await using platform = await startPlatform();
    await using world = await addGatewayAndApi(
      platform,
      [],
      join(await buildRelease('0.7.0'), 'services/gateway/main.js'),
    );
    const { site, database, telltale, post } = world;
    const send = (room: string, value: number) =>
      post(
        `/sensors/${encodeURIComponent(room)}`,
        JSON.stringify({ temperature_F: value, größe: value, grüße: -value }),
      );
    const stored = async () => {
      const { rows } = await database.query<{ line: string }>(
        `SELECT concat_ws(' ', device_id, name, unit, string_agg(round(value)::text, ',' ORDER BY time)) AS line
         FROM all_readings JOIN metrics USING (device_id, metric_id) GROUP BY device_id, name, unit`,
      );
      return rows.map(({ line }) => line).sort();
    };
    const expectRounds = (count: number) => {
      const first = (...values: number[]) => values.slice(0, count).join();
      return eventually(async () =>
        assert.deepEqual(await stored(), [
          `freezer gr--e ${first(-4, -13, -22)}`,
          `freezer gr--e_2 ${first(4, 13, 22)}`,
          `freezer temperature Cel ${first(-20, -25, -30)}`,
          `fridge gr--e ${first(41, 50, 59)}`,
          `fridge gr--e_2 ${first(-41, -50, -59)}`,
          `fridge temperature Cel ${first(5, 10, 15)}`,
        ]),
      );
    };
    await send('room-冷蔵', 41);
    await send('room-冷凍', -4);
    const freezer = `room----${fingerprint('room-冷凍').slice(0, 8)}`;
    const adoptions = [
      { sensor: 'room---', device: 'fridge' },
      { sensor: freezer, device: 'freezer' },
    ];
    await site.adopt(adoptions, () => Promise.resolve());
    await expectRounds(1);

    await site[Symbol.asyncDispose]();
    site.program = compiledProgramPath('services/gateway/main.js');
    await site.start();
    await send('room-冷凍', -13);
    await send('room-冷蔵', 50);
    await expectRounds(2);
    await eventually(async () => assert.match((await telltale('devices', 'show', 'fridge')).stdout, /grüße/));

    await site[Symbol.asyncDispose]();
    assert.equal((await telltale('gateways', 'revoke', 'home', '--yes')).code, 0);
    await using next = await world.openSite('next');
    await post(
      `/sensors/${encodeURIComponent('room-冷凍')}`,
      JSON.stringify({ grüße: 22, größe: -22, temperature_F: -22 }),
    );
    await send('room-冷蔵', 59);
    const heard = await eventually(async () => {
      const sensors = (await next.details()).sensors.filter(({ source }) => source !== '');
      assert.deepEqual(sensors.map(({ name, resumes }) => `${name} ${resumes}`).sort(), [
        'room-冷凍 freezer',
        'room-冷蔵 fridge',
      ]);
      return sensors;
    });
    await next.adopt(
      heard.map(({ sensor }) => ({ sensor, resume: true })),
      () => Promise.resolve(),
    );
    await expectRounds(3);
  },
);
