import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { MetricIdResolver } from '../../../services/worker/persist/metric-id-resolver.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { assertAccepted, assertProblem } from '../../support/problem-assertions.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

let platform: IngestPlatform;
before(async () => {
  platform = await openIngestPlatform();
});
after(() => platform[Symbol.asyncDispose]());

/** What the device is told. */
async function refusal(device: SignedDevice, records: unknown): Promise<string> {
  const problem = assertProblem(await send(platform.port, device.pack(records)), 422, 'schema-invalid');
  return problem.errors?.map(({ pointer, detail }) => `${pointer} ${detail}`).join('\n') ?? '';
}

/** What a worker does with what was admitted: the metrics become known. */
async function learnMetrics(device: SignedDevice): Promise<void> {
  await new MetricIdResolver(platform.stores.database).register(await platform.admitted(device));
  await platform.registry.register();
}

test('a number in another spelling is refused with the right one, and texts go on', async () => {
  const device = await platform.addDevice();
  assert.equal(
    await refusal(device, [{ n: 'temp', u: 'Cel', vs: '45,5' }]),
    '/0/vs temp: 45,5 is not a number: write 45.5, as "v"',
  );
  assert.match(await refusal(device, [{ n: 'temp', vs: '\u22125' }]), /write -5, as "v"/);
  assert.match(await refusal(device, [{ n: 'temp', vs: '21.5°C' }]), /write 21\.5 with the unit Cel/);
  assertAccepted(
    await send(
      platform.port,
      device.pack([
        { n: 'badge', vs: '007' },
        { n: 'door', vs: 'open' },
      ]),
    ),
    2,
  );

  assertAccepted(
    await send(
      platform.port,
      device.pack([
        { n: 'codes', vs: 'none' },
        { n: 'level', v: 20 },
      ]),
    ),
    2,
  );
  await learnMetrics(device);
  assertAccepted(await send(platform.port, device.pack([{ n: 'codes', vs: '12,5', t: -1 }])), 1);
  assert.match(await refusal(device, [{ n: 'level', vs: '20,5' }]), /20,5 is not a number: write 20\.5/);
});

test('a metric that was there before anybody looked goes on as it is', async () => {
  const device = await platform.addDevice();
  await platform.registry.addMetric(device, 1, 'level', null);
  assertAccepted(await send(platform.port, device.pack([{ n: 'level', vs: '20,5' }])), 1);
});

test('a temperature that begins in coulomb or farad is asked back, and one that has always been goes on', async () => {
  const device = await platform.addDevice();
  await platform.registry.addMetric(device, 1, 'old-temp', 'C');
  assert.equal(
    await refusal(device, [{ n: 'temp', u: 'C', v: 21 }]),
    '/0/u temp: C is coulomb, a charge: write Cel for degrees Celsius',
  );
  assert.match(
    await refusal(device, [{ n: 'temp', u: 'F', v: 70 }]),
    /F is farad, a capacitance: write 21\.11 with the unit Cel/,
  );
  assertAccepted(
    await send(
      platform.port,
      device.pack([
        { n: 'old-temp', u: 'C', v: 1 },
        { n: 'charge', u: 'C', v: 1 },
      ]),
    ),
    2,
  );
});

test('one broken sensor is named, so that the others can be sent without it', async () => {
  const device = await platform.addDevice();
  const body = '[{"n":"temp","u":"Cel","v":nan},{"n":"soil","u":"%","v":31}]';
  const problem = assertProblem(await send(platform.port, device.request({ body })), 400, 'malformed-body');
  assert.equal(
    problem.detail,
    'the content is not JSON: the record of temp: nan is not a value: omit the record until there is one',
  );
  assert.match(
    await refusal(device, [
      { n: 'temp', v: null },
      { n: 'soil', v: 31 },
    ]),
    /^\/0\/v temp has no value \(v is null\): omit/,
  );
});

test('a content type may say that it is UTF-8, and is signed as it is sent', async () => {
  const device = await platform.addDevice();
  for (const contentType of ['application/senml+json; charset=utf-8', 'application/senml+json;charset=UTF-8']) {
    assertAccepted(await send(platform.port, device.request({ contentType })), 1);
  }
  const other = device.request({ contentType: 'application/senml+json; charset=iso-8859-1' });
  const { detail } = assertProblem(await send(platform.port, other), 415, 'unsupported-media-type');
  assert.match(detail ?? '', /and not application\/senml\+json; charset=iso-8859-1$/);
});
