import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { createProgram } from '../../../cli/program.ts';
import { runWithCommandIo } from '../../../cli/terminal.ts';
import type { OperationErrorCode } from '../../../contracts/operations/error-codes.ts';
import { deviceUpdateSchema, newDeviceSchema } from '../../../contracts/operations/device.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { alertNoteSchema } from '../../../contracts/operations/alerts.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { revokeApiKey } from '../../../control/fleet/credentials/change-api-keys.ts';
import {
  parseBlockedNetwork,
  parseIpBlockInput,
  unblockNetwork,
} from '../../../control/security/blocks/block-network.ts';
import { updateDevice, enableDevice } from '../../../control/fleet/devices/change-device.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { findDeviceRecord } from '../../../control/fleet/devices/device-directory.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { addKey, revokeKey } from '../../../control/fleet/credentials/change-keys.ts';
import { parseInput, type Outcome } from '../../../control/outcome.ts';
import { parseRulesStrict } from '../../../control/alerting/rules/parse-rules.ts';
import { muteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { ADMIN, refusalOf, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration, newDeviceKey } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

let stores: WorkerStores;
let folder: string;
const key = newDeviceKey('1');
const publicKey = Buffer.from(key.publicKey);
const BAD_RULE = { kind: 'threshold', id: 'x', severity: 'Very bad' };
before(async () => {
  stores = await openWorkerStores();
  folder = await mkdtemp(join(tmpdir(), 'telltale-refusals-'));
  await writeFile(join(folder, 'rule.json'), JSON.stringify(BAD_RULE));
  await writeFile(join(folder, 'key'), publicKey);
  const registry = new Registry(stores.database);
  await registry.registerDevices([deviceRegistration('dev-1', { keys: [key] }), deviceRegistration('old')]);
  await registry.retireDevice('old');
});
after(async () => {
  await stores[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** The code of the refusal that ends a command line. */
async function codeOfCommand(args: readonly string[]): Promise<unknown> {
  const env = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  const silent = { write: () => true };
  const run = (): Promise<unknown> => createProgram().parseAsync([...args], { from: 'user' });
  return await runWithCommandIo({ env, stdout: silent, stderr: silent }, run).then(
    () => undefined,
    (error: unknown) => (error instanceof Error && 'code' in error ? error.code : error),
  );
}

const pem = (name: string) => ['--public-key', join(folder, name)];

const MISTAKES: readonly (readonly [
  code: OperationErrorCode,
  command: () => readonly string[],
  direct: () => Promise<Outcome<unknown>> | Outcome<unknown>,
])[] = [
  [
    'schema-invalid',
    () => ['devices', 'add', 'two words', ...pem('key')],
    () => parseInput(newDeviceSchema, { device: 'two words' }),
  ],
  [
    'schema-invalid',
    () => ['devices', 'describe', 'dev-1', '--status', 'Tset'],
    () => parseInput(deviceUpdateSchema, { status: 'Tset' }),
  ],
  [
    'schema-invalid',
    () => ['devices', 'describe', 'dev-1', '--tag', 'a b'],
    () => parseInput(deviceUpdateSchema, { tags: ['a b'] }),
  ],
  [
    'not-found',
    () => ['devices', 'describe', 'dev-0', '--status', 'Test'],
    () => updateDevice(stores, ADMIN, 'dev-0', { status: 'Test' }),
  ],
  ['not-found', () => ['devices', 'show', 'dev-0'], () => findDeviceRecord(stores, ADMIN, 'dev-0')],
  ['device-retired', () => ['devices', 'enable', 'old'], () => enableDevice(stores, ADMIN, 'old')],
  [
    'metric-unknown',
    () => ['devices', 'correct-unit', 'dev-1', 'none', 'Cel'],
    () => correctMetricUnit(stores, ADMIN, 'dev-1', 'none', 'Cel'),
  ],
  ['not-found', () => ['keys', 'revoke', 'dev-1', '9'], () => revokeKey(stores, ADMIN, 'dev-1', '9')],
  [
    'key-exists',
    () => ['keys', 'add', 'dev-1', '--key-id', '2', ...pem('key')],
    () => addKey(stores, ADMIN, 'dev-1', { key_id: '2', public_key: publicKey.toString('base64url') }),
  ],
  [
    'key-invalid',
    () => ['keys', 'add', 'dev-1', '--key-id', 'a b', ...pem('key')],
    () => addKey(stores, ADMIN, 'dev-1', { key_id: 'a b', public_key: publicKey.toString('base64url') }),
  ],
  ['not-found', () => ['api-keys', 'revoke', 'none'], () => revokeApiKey(stores, ADMIN, 'none')],
  [
    'device-exists',
    () => ['enrol-token', '--device', 'dev-1'],
    () => issueEnrolmentToken(stores, ADMIN, valueOf(parseInput(newEnrolmentTokenSchema, { device: 'dev-1' }))),
  ],
  [
    'schema-invalid',
    () => ['enrol-token', '--ttl', '31d'],
    () => parseInput(newEnrolmentTokenSchema, { ttl_s: 31 * 86_400 }),
  ],
  ['schema-invalid', () => ['block', 'nobody'], () => parseIpBlockInput({ network: 'nobody' })],
  ['network-too-wide', () => ['block', '10.0.0.0/7'], () => parseIpBlockInput({ network: '10.0.0.0/7' })],
  [
    'not-found',
    () => ['unblock', '192.0.2.7'],
    () => unblockNetwork(stores, ADMIN, valueOf(parseBlockedNetwork('192.0.2.7'))),
  ],
  ['schema-invalid', () => ['rules', 'apply', join(folder, 'rule.json')], () => parseRulesStrict(BAD_RULE)],
  ['not-found', () => ['mute', 'none', '--for', '1h'], () => muteRule(stores, ADMIN, 'none', { for_s: 3600 })],
  [
    'schema-invalid',
    () => ['alerts', 'ack', 'none', '--by', 'ana', '--note', 'a\nb'],
    () => parseInput(alertNoteSchema, { note: 'a\nb' }),
  ],
  ['not-found', () => ['alerts', 'ack', 'none', '--by', 'ana'], () => acknowledgeAlert(stores, ADMIN, 'none', {})],
];

test('a command and a direct call refuse the same mistake with the same code', async () => {
  for (const [code, command, direct] of MISTAKES) {
    const what = command().join(' ');
    assert.equal(refusalOf(await direct()).code, code, what);
    assert.equal(await codeOfCommand(command()), code, what);
  }
});
