import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connectAsync, type MqttClient } from 'mqtt';
import { z } from 'zod';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { findMosquitto } from '../../../runtime/servers/start-mosquitto.ts';
import type { Connect } from '../../../testbed/load/http-connection.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import type { StackParts } from '../../../testbed/stack/stack-parts.ts';
import { createFlow, type FlowOptions } from './node-red-flow.ts';
import { installNpmPackages, readFileBytes, startPeer, unpackDebianPackage, waitForOutput } from './peer-programs.ts';
import { toRows, type Side, type SideContext } from './side.ts';
import { overSignedHttp, writePublicKeys } from './signed-requests.ts';

const PACKAGES = ['node-red@4.1.18', 'node-red-contrib-influxdb@0.7.0'];
/** Without a limit, a burst opens a connection to InfluxDB for each message. */
const MAX_SOCKETS = 32;

const countsSchema = z.object({
  results: z.tuple([z.object({ series: z.array(z.object({ values: z.array(z.array(z.unknown())) })).default([]) })]),
});

/** Lines for `settings.cjs`. They import each key once, because that costs as much as a verification. */
const provideKeys = (path: string): string => `
const crypto = require('node:crypto');
const keys = require(${JSON.stringify(path)}).map(([name, key]) => [name, crypto.createPublicKey({ key, format: 'jwk' })]);
module.exports.functionGlobalContext = { crypto, keys: new Map(keys) };`;

export async function startNodeRed(context: SideContext, options: FlowOptions): Promise<Side> {
  const { parts, onAlert } = context;
  const modules = await installNpmPackages(...PACKAGES);
  const [influx, broker] = [await startInflux(parts), await startMosquitto(parts)];
  const settings = {
    uiHost: '127.0.0.1',
    uiPort: await findFreePort(),
    // At the root, every message would pass through the editor's routes first.
    httpAdminRoot: '/admin',
    flowFile: 'flows.json',
    credentialSecret: false,
    telemetry: { enabled: false, updateNotification: false },
    diagnostics: { enabled: false },
    nodesDir: join(modules, 'node-red-contrib-influxdb'),
  };
  const flow = createFlow({ mqtt: broker.port, influx: influx.port }, options);
  await writeFile(join(parts.folder, 'flows.json'), JSON.stringify(flow));
  const lines = [
    `require('node:http').globalAgent.maxSockets = ${MAX_SOCKETS};`,
    `module.exports = ${JSON.stringify(settings)};`,
    options.verifies ? provideKeys(await writePublicKeys(context)) : '',
  ];
  await writeFile(join(parts.folder, 'settings.cjs'), lines.join('\n'));
  const program = join(modules, 'node-red/red.js');
  const nodeRed = await startPeer(parts, {
    name: 'node-red',
    command: [process.execPath, program, '--userDir', parts.folder, '--settings', join(parts.folder, 'settings.cjs')],
    ready: /Connected to broker/,
  });
  const subscriber = await connectAsync(broker.url);
  parts.use({ [Symbol.asyncDispose]: () => subscriber.endAsync(true) });
  await subscriber.on('message', (_, device) => onAlert(device.toString())).subscribeAsync('raised', { qos: 1 });
  const side = { ...influx, pids: [nodeRed.pid, broker.pid, influx.pid] };
  if (options.verifies) return { ...side, ...overSignedHttp(settings.uiPort) };
  return {
    ...side,
    connect: overPlainMqtt(broker.url),
    encoderOf: () => (pack) => Buffer.from(JSON.stringify({ device: pack.deviceId, rows: toRows(pack) })),
  };
}

/** Mosquitto's defaults, except that it neither drops a burst nor delays small packets. */
async function startMosquitto(parts: StackParts) {
  const [port, path] = [await findFreePort(), join(parts.folder, 'mosquitto.conf')];
  const lines = [`listener ${port} 127.0.0.1`, 'allow_anonymous true', 'max_queued_messages 0', 'set_tcp_nodelay true'];
  await writeFile(path, `${lines.join('\n')}\n`);
  const command = [findMosquitto() ?? 'mosquitto', '-c', path];
  const { pid } = await startPeer(parts, { name: 'mosquitto', command, ready: / running/ });
  return { pid, port, url: `mqtt://127.0.0.1:${port}` };
}

async function startInflux(parts: StackParts) {
  const [port, path] = [await findFreePort(), join(parts.folder, 'influxdb.conf')];
  const url = `http://127.0.0.1:${port}`;
  // Debian renames the upstream setting `reporting-disabled`.
  const lines = [
    ...['reporting-enabled = false', 'reporting-disabled = true', `bind-address = "127.0.0.1:${await findFreePort()}"`],
    ...['[http]', `bind-address = "127.0.0.1:${port}"`, 'log-enabled = false', '[monitor]', 'store-enabled = false'],
    ...['[meta]', `dir = "${parts.folder}/meta"`],
    ...['[data]', `dir = "${parts.folder}/data"`, `wal-dir = "${parts.folder}/wal"`],
  ];
  await writeFile(path, lines.join('\n'));
  const command = [join(await unpackDebianPackage('influxdb'), 'influxd'), '-config', path];
  const influx = await startPeer(parts, { name: 'influxdb', command, ready: `${url}/ping` });
  const query = async (q: string) =>
    await fetch(`${url}/query`, { method: 'POST', body: new URLSearchParams({ db: 'bench', q }) });
  await query('CREATE DATABASE bench');
  return {
    pid: influx.pid,
    port,
    countStored: async () => {
      const reply = await query('SELECT count(*) FROM readings');
      const [{ series }] = countsSchema.parse(await reply.json()).results;
      return sum(series[0]?.values[0]?.slice(1).map(Number) ?? []);
    },
    compact: async () => {
      // By default, InfluxDB moves its log into compressed files after ten minutes without a write.
      await writeFile(path, [...lines, 'cache-snapshot-memory-size = 1'].join('\n'));
      await influx.restart();
      await waitForOutput(influx, /Cache snapshot \(end\)/);
      return { readings: await readFileBytes(parts.folder, /\.tsm$/), rollups: 0 };
    },
  };
}

/** Publishes with QoS 1, and takes the broker's acknowledgement as the reply. */
function overPlainMqtt(url: string): Connect {
  return (_, events) => {
    let client: MqttClient | undefined;
    let isWaiting = false;
    const abort = (reason: string): void => {
      if (client === undefined) return;
      client.end(true);
      client = undefined;
      if (isWaiting) events.broken?.(reason);
      events.ended?.();
    };
    const resume = (): void => {
      const request = isWaiting || client === undefined ? 'later' : events.next();
      if (request === 'later') return;
      if (request === undefined) return abort('');
      const sentAtMs = performance.now();
      isWaiting = true;
      client?.publish('readings', request, { qos: 1 }, (error) => {
        if (error) return abort(error.message);
        isWaiting = false;
        events.replied({ status: 202, body: '' }, sentAtMs, performance.now());
        resume();
      });
    };
    return { open: async () => void (client = await connectAsync(url)), resume, abort };
  };
}
