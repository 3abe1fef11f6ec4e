import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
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
