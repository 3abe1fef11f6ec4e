import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createPublicKey, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { before, test } from 'node:test';
import * as fc from 'fast-check';
import { createApiKey } from '../../../../core/identity/api-key.ts';
import { buildCProgram, cSourcesIn } from '../../../support/c-build.ts';
import { openCertificates } from '../../../support/certificates.ts';

const TOKEN = `te_${'Z'.repeat(43)}`;
const STARTED = ['server https://ingest.example', 'device node-1', 'restart'];
const PUBLIC_KEY = /-----BEGIN PUBLIC KEY-----[^-]+-----END PUBLIC KEY-----/g;

let program: string;
let certificate: string;
before(async () => {
  const sources = [...cSourcesIn('clients/c/provisioning'), 'clients/c/tests/provisioning_main.c'];
  program = await buildCProgram(sources, { libraries: ['-lmbedx509'] });
  await using certificates = await openCertificates();
  certificate = readFileSync(certificates.path('ca.pem'), 'utf8').trim();
});

/** Types the lines and returns everything that the terminal shows. */
function type(lines: readonly string[], { newline = '\n', args = [] as string[] } = {}): string {
  const input = `${lines.join('\n')}\n`.replaceAll('\n', newline);
  return execFileSync(program, args, { input, encoding: 'utf8' });
}

const repliesIn = (output: string): string[] => output.match(/^(?:ok|error:).*/gm) ?? [];

for (const newline of ['\n', '\r', '\r\n']) {
  test(`settings typed with ${JSON.stringify(newline)} apply after a restart`, () => {
    const settings = ['wifi-name  Café 2 ', 'wifi-password two words', 'server https://ingest.example:8443/'];
    const output = type([...settings, 'device node-1', `ca ${certificate}`, 'status', 'restart'], { newline });
    assert.deepEqual(repliesIn(output), [
      ...Array.from({ length: 5 }, () => 'ok, saved; restart to apply'),
      'ok, restart to apply the changed settings',
      'ok, restarting',
    ]);
    assert.match(output, /^boot: tls=1 host=ingest.example port=8443 authority=ingest.example:8443$/m);
    assert.ok(output.includes(`wifi=[ Café 2 ] password=9 ca=${certificate.length}\n`), output);
  });
}

test('neither the echo, the status nor an error shows a secret', () => {
  const apiKey = createApiKey(randomBytes).text;
  const secrets = ['wifi-password hunter2hunter2', 'wifi-pasword hunter2hunter2', `token ${TOKEN}`, `token ${TOKEN}Z`];
  const output = type([...secrets, ...STARTED, `api-key ${apiKey}`, 'status']);
  for (const secret of ['hunter', 'ZZZZ', apiKey.slice(-10)]) assert.ok(!output.includes(secret), output);
  assert.match(output, /^wifi-password: \(set\)\nserver: https:\/\/ingest.example\ndevice: node-1\ntoken: \(set\)$/m);
});

test('an operator reads the public key and writes the API key; only a confirmed factory reset replaces the key', () => {
  const apiKey = createApiKey(randomBytes).text;
  const register = ['public-key', 'status', `api-key ${apiKey.slice(0, -1)}`, `api-key ${apiKey}`, 'factory-reset'];
  const reset = ['factory-reset yes', 'public-key', ...STARTED, 'public-key'];
  const output = type([...STARTED, ...register, 'restart', 'public-key', 'rotate-key', 'status', ...reset]);
  const [first = '', afterRestart, afterReset] = output.match(PUBLIC_KEY) ?? [];
  assert.equal(createPublicKey(first).asymmetricKeyDetails?.namedCurve, 'prime256v1');
  assert.equal(afterRestart, first);
  assert.ok(afterReset !== undefined && afterReset !== first);
  assert.deepEqual(output.match(/^(?:state|key rotation): .*/gm), [
    'state: needs a token or an API key',
    'state: online',
    'key rotation: in progress',
  ]);
  assert.deepEqual(
    output.match(/^error: [^:;]+/gm),
    ['invalid API key', 'this erases the device key', 'not started'].map((cause) => `error: ${cause}`),
  );
  assert.match(output, /^sensor: not responding; check the wiring/m);
});

test('only the commands that use keys wait for the task that sends', () => {
  const keyCommands = ['public-key', 'api-key', 'rotate-key'];
  const others = ['status', 'help', 'ntp a.example', `ca ${certificate}`, 'unknown', '', 'restart'];
  const output = type(['public-key', ...STARTED, ...others, ...keyCommands], { args: ['--show-lock'] });
  assert.deepEqual(
    output.match(/^.*\[lock\]\n.*/gm)?.map((lines) => lines.replace('\n', '')),
    keyCommands.map((command) => `${command}[lock][unlock]`),
  );
});

test('an invalid value gets one error that says what is expected, and changes nothing', () => {
  const urls = ['', 'ingest.example', 'ftp://a', 'http://', 'http://a:', 'http://a:0', 'http://a:65536'];
  const invalid = [
    ...[...urls, 'http://a:4294967376', 'http://a/v1', 'http://u@a', 'http://a b', `http://${'a'.repeat(101)}`].map(
      (url) => `server ${url}`,
    ),
    ...['', '-a', 'a/b', 'a"', 'a'.repeat(129)].map((id) => `device ${id}`),
    ...['short', 'x'.repeat(64), 'a'.repeat(65)].map((password) => `wifi-password ${password}`),
    'wifi-name',
    `wifi-name ${'é'.repeat(17)}`,
    `token ${TOKEN.slice(0, -1)}`,
    'ntp a b',
    'firmware-key BGBo',
    'ca text',
    `ca ${certificate.replace(/\n.{8}/, '\nAAAAAAAA')}`,
    `ca ${certificate.split('\n').slice(0, 3).join('\n')}\n`,
  ];
  const output = type([...invalid, 'status']);
  assert.deepEqual(
    repliesIn(output).map((reply) => reply.replace(/ takes .+/, '')),
    [...invalid.map((line) => `error: ${line.split(' ')[0]}`), 'ok'],
  );
  assert.equal(output.match(/\(not set\)/g)?.length, 8);
});

test('the longest values are accepted, and the status and help still fit', () => {
  const host = 'h'.repeat(100);
  const longest = [
    `wifi-name ${'n'.repeat(32)}`,
    `wifi-password ${'a'.repeat(64)}`,
    `server ${Array(3).fill(`http://${host}:65535/`).join()}`,
    `firmware-key BA${'A'.repeat(85)}`,
  ];
  const output = type([...longest, `device ${'d'.repeat(128)}`, `ntp ${host}`, 'restart', 'status', 'help']);
  assert.deepEqual(
    repliesIn(output).map((reply) => reply.slice(0, 2)),
    Array.from({ length: 9 }, () => 'ok'),
  );
  assert.match(output, /^boot: tls=0 host=h{100} port=65535/m);
});

test('overlong input and control characters get one error each, and their remainder is no command', () => {
  const chain = `-----BEGIN CERTIFICATE-----\n${`${'A'.repeat(64)}\n`.repeat(200)}restart\n-----END CERTIFICATE-----`;
  const output = type([`ca ${chain}`, `device ${'a'.repeat(5000)}restart`, 'device a\u001B[A', 'device a\0b', 'ntp']);
  assert.deepEqual(
    repliesIn(output).map((reply) => /too long|control character|removed/.exec(reply)?.[0]),
    ['too long', 'too long', 'control character', 'control character', 'removed'],
  );
});

test('backspace removes a whole character', () => {
  assert.match(type(['\bwifi-name añ\u007Fb', 'status']), /^wifi-name: ab$/m);
});

test('a setting that could not be stored is reported and not shown as set', () => {
  const output = type(['device node-1', 'factory-reset yes', 'status'], { args: ['--storage-fails'] });
  assert.equal(output.match(/^error: storage failed/gm)?.length, 2);
  assert.match(output, /^device: \(not set\)$/m);
});

test('the console still answers after arbitrary input', async () => {
  const words = ['ca ', '-----BEGIN CERTIFICATE-----', '-----END ', 'server http://', 'device ', 'api-key ', 'status'];
  const piece = fc.oneof(
    fc.constantFrom(...words, '\n', '\n', '\r', '\b', ':', 'A'.repeat(1270)),
    fc.string({ unit: 'binary', maxLength: 4 }),
  );
  const noise = (await fc.sample(piece, { numRuns: 2000, seed: 1 })).join('');
  assert.match(type([...STARTED, noise, '', '', 'device last', 'status']).slice(-600), /^device: last$/m);
});
