import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { openCertificates, type Certificates } from '../../../support/certificates.ts';
import { startLinuxNode, startTlsServer, type NodeOptions } from '../../../support/linux-node.ts';

const TOKEN = `te_${'a'.repeat(43)}`;

/** The certificates' folder doubles as the test's. */
function optionsIn(files: Certificates, url: string): NodeOptions {
  return { url, device: 'node-1', state: files.path('state'), sensor: 'adxl355', simulate: true };
}

test('telltale-node explains a wrong option, file or device, and exits with status 2', async () => {
  await using files = await openCertificates();
  using server = await startTlsServer(files, 'localhost', (socket) => socket.destroy());
  const valid = { ...optionsIn(files, server.url), ca: files.path('ca.pem') };
  const file = async (name: string, text: string) => {
    await writeFile(files.path(name), text);
    return files.path(name);
  };
  const replay = async (name: string, text: string) => ({ simulate: undefined, replay: await file(name, text) });
  const cases: readonly (readonly [NodeOptions, RegExp])[] = [
    [{}, /not enrolled; create a token/],
    [{ url: undefined }, /--url is required/],
    [{ url: `${server.url}/v1` }, /URL must be .* without a path/],
    [{ url: 'https://localhost:70000' }, /URL must be/],
    [{ url: server.url.replace('https', 'http') }, /authority needs an https/],
    [{ ca: await file('not.pem', 'text') }, /cannot read certificates from .*not\.pem/],
    [{ url: Array(4).fill(server.url).join() }, /up to three/],
    [{ 'firmware-key': 'short' }, /--firmware-key must be/],
    [{ colour: 'red' }, /unknown option --colour/],
    [{ sensor: 'mpu6050' }, /--sensor must be adxl355 or lsm6dso/],
    [{ messages: 5 }, /--messages must be a number from 2 to 4/],
    [{ 'queue-kb': 'nan' }, /--queue-kb must be a number/],
    [{ device: 'a"b' }, /device_id must be/],
    [{ 'token-file': await file('token', 'wrong\n') }, /enrolment_token must be/],
    [{ 'token-file': files.path('missing') }, /cannot read the token file/],
    [{ state: files.path('missing/state') }, /directory must exist/],
    [{ state: await file('damaged', 'damaged') }, /stored key is corrupt/],
    [{ state: await file('truncated', '') }, /state file .* is empty/],
    [{ spi: files.path('missing') }, /exactly one of/],
    [{ simulate: undefined, spi: files.path('missing') }, /cannot open .* raspi-config/],
    [{ simulate: undefined, spi: await file('spi', '') }, /is not an SPI device/],
    [{ simulate: undefined, i2c: await file('i2c', '') }, /is not an I2C device/],
    [await replay('short', '# comment\n0 1 2 3\n1 1 2\n'), /line 3: expected four numbers/],
    [await replay('nan', '0 1 2 nan\n'), /line 1: expected four numbers/],
    [await replay('order', '1,0,0,0\r\n1,0,0,0\r\n'), /line 2: the time must be later/],
    [await replay('long', '0'.repeat(5000)), /line 1: not text, or over/],
    [await replay('empty', ''), /at least two samples/],
    [{ ...(await replay('over', '0 0 0 0\n1 0 0 0')), start: 1.5e9 }, /already over/],
  ];
  for (const [change, message] of cases) {
    await using node = await startLinuxNode({ ...valid, ...change });
    assert.equal((await node.running.exited).code, 2, node.log);
    assert.match(node.log, message);
  }
  assert.equal(await readFile(files.path('damaged'), 'utf8'), 'damaged');
});

test('telltale-node --help lists the options of its README and systemd unit', async () => {
  await using node = await startLinuxNode({ help: true });
  assert.equal((await node.running.exited).code, 0);
  for (const name of ['README.md', 'telltale-node.service', 'telltale-node.default']) {
    const text = await readFile(`clients/c/ports/linux/${name}`, 'utf8');
    const lines = text.split('\n').filter((line) => !/systemctl|raspi-config|enrol-token/.test(line));
    for (const option of lines.join('\n').match(/--[a-z][\w-]+/g) ?? []) assert.ok(node.log.includes(option), option);
  }
});

test('telltale-node sends nothing to a server with an unknown authority or another name', async () => {
  await using files = await openCertificates();
  await files.issueBySelf('other');
  let connections = 0;
  using right = await startTlsServer(files, 'localhost', () => connections++);
  using wrong = await startTlsServer(files, 'ingest.example', () => connections++);
  for (const [url, ca, message] of [
    [right.url, files.path('other.pem'), /not signed by a trusted authority/],
    [right.url, undefined, /not signed by a trusted authority/],
    [wrong.url, files.path('ca.pem'), /does not match this host; use a DNS name/],
  ] as const) {
    await using node = await startLinuxNode({ ...optionsIn(files, url), ca }, TOKEN);
    await node.logs(message);
  }
  assert.equal(connections, 0);
});

test('telltale-node keeps sampling while the server hangs, and locks its state file', async () => {
  await using files = await openCertificates();
  let received = '';
  using server = await startTlsServer(files, 'localhost', (socket) => {
    socket.setEncoding('utf8').on('data', (text: string) => (received += text));
  });
  const options = { ...optionsIn(files, server.url), ca: files.path('ca.pem') };
  await using node = await startLinuxNode(options, TOKEN);
  await node.until('queueing', () => received.startsWith('POST /v1/enrol') && node.counter('queued') > 100);
  assert.doesNotMatch(node.log, /overrun|te_/);

  await using second = await startLinuxNode(options, TOKEN);
  assert.equal((await second.running.exited).code, 2);
  assert.match(second.log, /in use by another process/);
});
