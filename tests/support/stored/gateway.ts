/** Checks what a release's gateway has left: its requests, its folder, and its sensors on the platform. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GatewayDetails } from '../../../contracts/api/gateways.ts';
import { gatewaySyncReplySchema } from '../../../contracts/protocol/gateway.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { loadGatewaySeries, type GatewayFacts } from '../../../testbed/stored/facts.ts';
import { startHttpGateway, type HttpGateway } from '../../../testbed/stored/http-gateway.ts';
import type { ReceivedRequest } from '../../../testbed/stored/outside-world.ts';
import { listFiles, partsOf } from '../../../testbed/stored/stored-set.ts';
import { runTelltale } from '../command-line.ts';
import { auditData } from '../data-audit.ts';
import { eventually } from '../eventually.ts';
import { bodyOf, telltale } from './kept.ts';
import type { Upgraded } from './upgraded.ts';

const factsOf = ({ facts }: Upgraded): GatewayFacts => facts.gateway ?? assert.fail('the release has no gateway');
const devicesOf = (upgraded: Upgraded) => [...new Set(factsOf(upgraded).series.map(({ device }) => device))].sort();

function startGateway({ apiUrl, ingestPort, clock }: Upgraded, folder: string, token?: string): Promise<HttpGateway> {
  const urls = { apiUrl, ingestUrl: `http://127.0.0.1:${ingestPort}` };
  return startHttpGateway({ folder, ...urls, settings: clock, ...(token !== undefined && { setup: { token } }) });
}

/** Each series has kept its device, name, unit and value, and has this many more readings. There is no other series. */
async function assertAdded(upgraded: Upgraded, added: (device: string) => number): Promise<void> {
  const expected = factsOf(upgraded).series.map((each) => ({ ...each, count: each.count + added(each.device) }));
  await auditData(() => eventually(async () => assert.deepEqual(await loadGatewaySeries(upgraded.database), expected)));
}

/** Returns how many messages of a device the release has left in its queue, where each has a line. */
function countQueued({ folder }: Upgraded): (device: string) => number {
  const lines = listFiles(join(partsOf(folder).gateway, 'queue')).flatMap((path) =>
    readFileSync(path, 'utf8').split('\n'),
  );
  return (device) => lines.filter((line) => line.includes(`{"device":"${device}"`)).length || assert.fail(device);
}

function replay(port: number, { path, headers }: ReceivedRequest, body: Buffer) {
  const fields = Object.entries({ ...headers, 'content-length': String(body.length) });
  return send(port, { method: 'POST', target: path, fields, body });
}

/** The platform is upgraded first, so it must serve the release's gateway. */
export async function assertRequestsAreServed(upgraded: Upgraded): Promise<void> {
  const [sync, telemetry] = factsOf(upgraded).requests;
  assert.ok(sync !== undefined && telemetry !== undefined, 'no requests were recorded');
  // The sync reports that ingest is down, and health would show nothing else about the gateway.
  const report = bodyOf(sync).replace(/"ingest_error":"[^"]*"/, '"ingest_error":null');
  const synced = await replay(Number(new URL(upgraded.apiUrl).port), sync, Buffer.from(report));
  assert.equal(synced.status, 200, synced.body);
  gatewaySyncReplySchema.parse(JSON.parse(synced.body));
  const sent = await replay(upgraded.ingestPort, telemetry, Buffer.from(telemetry.body, 'base64'));
  assert.equal(sent.status, 202, sent.body);
  const sender = /keyid="([^/]+)\//.exec(telemetry.headers['signature-input'] ?? '')?.[1] ?? assert.fail('no key id');
  await assertAdded(upgraded, (device) => (device === sender ? 1 : 0));
  if (upgraded.release !== '0.7.0') return;
  await eventually(async () => {
    assert.match(JSON.stringify(await upgraded.admin.call('GET', '/health')), /gateway-outdated/);
  });
}

/** This build's gateway sends the queue in the release's folder, and reads new messages into the same series. */
export async function assertGatewayContinues(upgraded: Upgraded): Promise<void> {
  const queued = countQueued(upgraded);
  {
    await using gateway = await startGateway(upgraded, partsOf(upgraded.folder).gateway);
    await assertAdded(upgraded, queued);
    await gateway.post(factsOf(upgraded).messages);
    await assertAdded(upgraded, (device) => queued(device) + 1);
    if (upgraded.release === '0.7.0') await assertUnitsAreLearned(upgraded);
  }
  if (roomsOf(upgraded).length === 0) return;
  await assertReplacementResumes(upgraded, (device) => queued(device) + 1);
}

/** Release 0.7.0 reported neither the units that sensors send nor their names outside ASCII. */
async function assertUnitsAreLearned(upgraded: Upgraded): Promise<void> {
  await eventually(async () => {
    assert.match(await telltale(upgraded, ['devices', 'show', 'office']), /temperature +68 +degF/);
    assert.match(await telltale(upgraded, ['devices', 'show', roomsOf(upgraded)[0] ?? '']), /grüße/);
  });
  const limit = await runTelltale(
    ['limits', 'set', 'temperature', '--device', 'office', '--above', '80'],
    upgraded.settings,
  );
  assert.match(limit.stderr, /alerts when above 80 degF/);
}

/** The two sensors whose names differ only outside ASCII. */
const roomsOf = (upgraded: Upgraded) => devicesOf(upgraded).filter((device) => device.startsWith('room'));

/** A new gateway hears the rooms and their fields in the opposite order, and still resumes each series. */
async function assertReplacementResumes(upgraded: Upgraded, added: (device: string) => number): Promise<void> {
  const { admin, folder } = upgraded;
  const { messages } = factsOf(upgraded);
  await telltale(upgraded, ['gateways', 'revoke', 'home', '--yes']);
  const { token } = await admin.call<{ token: string }>('POST', '/gateways', { id: 'next' });
  await using gateway = await startGateway(upgraded, join(folder, 'next'), token);
  const reverse = (json: string) =>
    JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(json) as object).reverse()));
  const rooms = messages
    .filter(([path]) => path.includes('room'))
    .map(([path, body]) => [path, reverse(body)] as const);
  await gateway.post(rooms.reverse());
  const heard = await eventually(async () => {
    const { sensors } = await admin.call<GatewayDetails>('GET', '/gateways/next');
    const live = sensors.filter(({ source }) => source !== '');
    assert.deepEqual(live.map(({ resumes }) => String(resumes)).sort(), roomsOf(upgraded));
    return live;
  });
  for (const { sensor } of heard) await admin.call('POST', '/gateways/next/adoptions', { sensor, resume: true });
  await assertAdded(upgraded, (device) => added(device) + (roomsOf(upgraded).includes(device) ? 1 : 0));
}
