import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { newDeviceSchema } from '../../../contracts/operations/device.ts';
import { createLocalOperator } from '../../../control/actor.ts';
import { addPendingDevice } from '../../../control/fleet/devices/add-device.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { apiKeyOf, enrolment, parseAnswer } from '../../../testbed/protocol/enrolling.ts';
import { eventually } from '../../support/eventually.ts';
import { giveToken } from '../../support/give-token.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { assertAccepted, assertProblem } from '../../support/problem-assertions.ts';
import { createProjector, projectNow, readDevice } from '../../support/projecting.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

let platform: IngestPlatform;
let worker: AsyncDisposable;

before(async () => {
  platform = await openIngestPlatform();
  worker = startRegistryWorker(platform.stores);
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

async function expectDevice(device: SignedDevice): Promise<string> {
  const input = newDeviceSchema.parse({ device: device.id, name: 'Town hall', lat: 19.4, lon: -99.1, tags: ['roof'] });
  const added = await addPendingDevice(platform.stores, createLocalOperator('test', 'here'), input);
  assert.ok(added.ok);
  await projectNow(platform.stores, createProjector(platform.stores));
  return added.value.result.token;
}

test('a device that was added without a key brings one with its token, and stays what was said of it', async () => {
  const device = new SignedDevice('awaited-1');
  const token = await expectDevice(device);
  const answer = parseAnswer(await send(platform.port, enrolment(device, token)), 201);
  assert.equal(answer.state, 'done');
  assertAccepted(await send(platform.port, device.request({ apiKey: apiKeyOf(answer).text })), 1);
  const { rows } = await platform.stores.database.query('SELECT name, tags FROM devices WHERE id = $1', [device.id]);
  assert.deepEqual(rows, [{ name: 'Town hall', tags: ['roof'] }]);
  assert.equal((await readDevice(platform.stores, device.id))?.keys.size, 1);
});

test('no other token lets it in, and its own one does so once', async () => {
  const device = new SignedDevice('awaited-2');
  const token = await expectDevice(device);
  const other = await giveToken(platform.stores);
  assertProblem(await send(platform.port, enrolment(device, other)), 409, 'device-exists');
  assert.equal(parseAnswer(await send(platform.port, enrolment(device, token)), 201).state, 'done');
  const thief = new SignedDevice('awaited-2');
  assertProblem(await send(platform.port, enrolment(thief, token)), 401, 'enrolment-token-invalid');
});

const OPERATOR = createLocalOperator('test', 'here');
const project = () => projectNow(platform.stores, createProjector(platform.stores));
const enrol = async (device: SignedDevice, token: string) =>
  apiKeyOf(parseAnswer(await send(platform.port, enrolment(device, token)), 201)).text;

test('new hardware enrols under the same device and key id, and the old hardware is rejected at once', async () => {
  const [old, replacement] = [new SignedDevice('awaited-3'), new SignedDevice('awaited-3')];
  const oldApiKey = await enrol(old, await expectDevice(old));
  for (let count = 0; count < 3; count += 1)
    assertAccepted(await send(platform.port, old.request({ apiKey: oldApiKey })), 1);

  const replaced = await replaceHardware(platform.stores, OPERATOR, old.id);
  assert.ok(replaced.ok);
  await project();
  await eventually(async () =>
    assertProblem(await send(platform.port, old.request({ apiKey: oldApiKey })), 401, 'unauthorized'),
  );

  // Its nonces start again below those of the old hardware.
  const apiKey = await enrol(replacement, replaced.value.result.token);
  assertAccepted(await send(platform.port, replacement.request({ apiKey })), 1);
  assertProblem(await send(platform.port, old.request({ apiKey })), 401, 'signature-invalid');
  const record = await readDevice(platform.stores, old.id);
  assert.equal(record?.name, 'Town hall');
  assert.ok(record.hardware_since_ms !== undefined);
});

test('a lost token is reissued and stops working, unless the device has a valid key', async () => {
  const device = new SignedDevice('awaited-4');
  const lost = await expectDevice(device);
  const reissue = () =>
    issueEnrolmentToken(platform.stores, OPERATOR, newEnrolmentTokenSchema.parse({ device: device.id }));
  const reissued = await reissue();
  assert.ok(reissued.ok);
  await project();
  assertProblem(await send(platform.port, enrolment(device, lost)), 401, 'enrolment-token-invalid');
  await enrol(device, reissued.value.result.token);
  assert.equal((await readDevice(platform.stores, device.id))?.hardware_since_ms, undefined);
  const refused = await reissue();
  assert.match(refused.ok ? '' : refused.error.detail, /has a valid key.*telltale devices replace awaited-4/);
});
