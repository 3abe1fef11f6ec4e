/** A gateway with adopted sensors, whose queue fills once the platform has stopped. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../../testbed/eventually.ts';
import type { Release } from '../../testbed/releases/releases.ts';
import { loadGatewaySeries, type GatewayFacts } from '../../testbed/stored/facts.ts';
import { startHttpGateway, type HttpGateway } from '../../testbed/stored/http-gateway.ts';
import { OutsideWorld } from '../../testbed/stored/outside-world.ts';
import { partsOf } from '../../testbed/stored/stored-set.ts';
import type { Installation } from './installation.ts';

const MAPPINGS = [{ topic: '/shed', fields: { t: ['temperature', 'Cel'], rh: ['humidity', '%RH'] } }];
const room = (value: number): string => JSON.stringify({ temperature_F: value, größe: value, grüße: -value });
/** One for each sensor, with the first release that reads it. */
const MESSAGES: readonly (readonly [Release, path: string, body: string])[] = [
  ['0.3.0', '/shed', JSON.stringify({ t: 12.5, rh: 61 })],
  ['0.6.0', '/sensors/office', JSON.stringify({ co2: 600, co2_unit: 'ppm', temperature_F: 68, flow: 1.9 })],
  ['0.6.0', '/write', 'climate,host=attic,side=north temp=19.5,uptime=7i'],
  ['0.7.0', `/sensors/${encodeURIComponent('room-冷蔵')}`, room(41)],
  ['0.7.0', `/sensors/${encodeURIComponent('room-冷凍')}`, room(-4)],
];
/** The gateway syncs every two seconds. */
const SETTLE_MS = 3000;

const messagesOf = (site: Installation): GatewayFacts['messages'] =>
  MESSAGES.flatMap(([since, path, body]) => (site.isSince(since) ? [[path, body] as const] : []));

/** Returns once the platform has stored readings of every sensor, and the queue is empty. */
export async function connectGateway(site: Installation): Promise<HttpGateway> {
  const { admin, apiUrl, ingestPort, options } = site;
  const messages = messagesOf(site);
  const { token } = await admin.call<{ token: string }>('POST', '/gateways', { id: 'home' });
  const gateway = await startHttpGateway({
    tree: options.tree,
    folder: partsOf(options.folder).gateway,
    apiUrl,
    ingestUrl: `http://127.0.0.1:${ingestPort}`,
    setup: { token, mappingsFile: await site.writeFile('mappings.json', JSON.stringify(MAPPINGS)) },
  });
  await gateway.post(messages);
  const heard = await eventually(async () => {
    const { sensors } = await admin.call<{ sensors: { sensor: string }[] }>('GET', '/gateways/home');
    assert.equal(sensors.length, messages.length, JSON.stringify(sensors));
    return sensors;
  });
  for (const [index, { sensor }] of heard.entries())
    await admin.call('POST', '/gateways/home/adoptions', {
      sensor,
      ...(sensor.startsWith('room') && { device: `room-${index}` }),
      ...(sensor === 'office' && { fields: { flow: ['flow', 'l/min'] } }),
    });
  await eventually(async () => {
    await gateway.post(messages);
    await delay(SETTLE_MS);
    const devices = new Set((await loadGatewaySeries(site.database)).map(({ device }) => device));
    assert.equal(devices.size, messages.length);
  });
  const series = await eventually(async () => {
    const before = await loadGatewaySeries(site.database);
    await delay(SETTLE_MS);
    assert.deepEqual(await loadGatewaySeries(site.database), before);
    return before;
  });
  site.facts.gateway = { messages, series, requests: [] };
  site.paths.add('/gateways/home');
  return gateway;
}

/**
 * Call it while the platform is stopped. The requests for the first of two rounds are recorded.
 * A gateway drops a JSON message that repeats within a second, so some sensors have only one round in the queue.
 */
export async function fillQueue(site: Installation, gateway: HttpGateway): Promise<void> {
  const facts = site.facts.gateway ?? assert.fail('no gateway is connected');
  let requests;
  {
    await using api = await new OutsideWorld().start(Number(new URL(site.apiUrl).port));
    await using ingest = await new OutsideWorld().start(site.ingestPort);
    api.down = ingest.down = /^/;
    await gateway.post(facts.messages);
    requests = await eventually(() =>
      [api, ingest].map(
        (server) =>
          server.requests.find(({ path }) => /\/(sync|telemetry)$/.test(path)) ??
          assert.fail('the gateway has not called'),
      ),
    );
  }
  await gateway.post(facts.messages);
  site.facts.gateway = { ...facts, requests };
}
