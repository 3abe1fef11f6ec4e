import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertForEverybody, openConsoleBrowser, press, says, textOf, type } from '../support/console-browser.ts';
import { GatewayClient, heardSensor } from '../support/gateway-client.ts';
import { startPlatform } from '../support/platform.ts';

const PAYLOAD = '{"Name":"<img src=x onerror=alert(1)>"}';

test('an operator adds a gateway, adopts what it hears, trusts it and revokes it', async () => {
  await using platform = await startPlatform();
  await platform.start('api');
  await using browser = await openConsoleBrowser(platform.consoleUrl);
  const page = await browser.open(await platform.createWelcomeLink());
  await page.waitForSelector('header.top');
  const submit = async () => {
    await page.click('dialog[open] .btn.main');
    await page.waitForSelector('dialog[open]', { hidden: true });
  };
  await browser.go(page, '/gateways');
  await press(page, 'Add a gateway');
  await page.waitForSelector('dialog[open]');
  await type(page, 'Name', 'town-hall');
  await page.keyboard.press('Enter');
  await says(page, 'Set up town-hall');
  const [, url, token = ''] = /--url (\S+) --token (\S+)/.exec(await textOf(page, '.command code')) ?? [];
  assert.equal(url, platform.consoleUrl);
  await submit();
  await says(page, 'Waiting for the gateway');

  const gateway = new GatewayClient({
    ask: async (method, path, { token: secret = '', body } = {}) => {
      const headers = { 'content-type': 'application/json', authorization: `Bearer ${secret}` };
      const response = await fetch(`${url}${path}`, { method, headers, body: JSON.stringify(body) });
      return {
        status: response.status,
        headers: response.headers,
        body: (await response.json()) as Record<string, unknown>,
      };
    },
  });
  await gateway.enrol(token);
  const sensors = [
    heardSensor('ds18b20-0316a279', { name: 'Vaccine fridge', product: 'DS18B20' }),
    heardSensor('eui-a84041000181c061', {
      source: 'chirpstack',
      values: [],
      fields: [{ field: 'TempC', value: 21.5 }],
    }),
    heardSensor('shake-192.168.1.20', { source: 'raspberry-shake', values: [], models: ['RS1D', 'RS4D'] }),
  ];
  const topics = [
    { topic: 'tele/plug/STATE', at: Date.now() / 1000, payload: PAYLOAD, readings: [], dropped: ['Not a reading.'] },
  ];
  await gateway.sync({ inventory: { sensors, topics } });
  await says(page, PAYLOAD);
  await assertForEverybody(page);

  await page.click('[aria-label="Adopt Vaccine fridge"]');
  await page.waitForSelector('[aria-label="Edit Vaccine fridge"]');
  await page.click('[aria-label^="Adopt eui"]');
  await page.locator('dialog[open] [name=metric-0]').fill('temperature');
  await page.type('[name=unit-0]', 'Cel');
  await submit();
  await page.click('[aria-label^="Adopt shake"]');
  await page.locator('dialog[open] [name=model]').fill('RS4D');
  await submit();
  const adopted = (await gateway.sync()).body['adopted'] as { model: unknown; fields: unknown }[];
  assert.deepEqual(
    adopted.map(({ model, fields }) => model ?? fields),
    [null, { TempC: ['temperature', 'Cel'] }, 'RS4D'],
  );

  await press(page, 'Trust');
  await says(page, 'inputs are unauthenticated');
  await page.locator('dialog[open] [type=checkbox]').click();
  await submit();
  await says(page, 'Trusted: one per device');
  await press(page, 'Revoke');
  await says(page, 'its 3 devices');
  await submit();
  assert.equal((await gateway.sync()).status, 401);
  await browser.go(page, '/devices/ds18b20-0316a279');
  await says(page, 'Signed by gateway');
  assert.deepEqual(browser.faults, []);
});
