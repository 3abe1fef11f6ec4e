/**
 * The least that a server can do for a signed message: verify it, sync it to Redis before the 202, compare it with one
 * threshold, and store it. It has no API keys, replay check, rate limits, rollups, evidence or recovery.
 */
import { createPublicKey, hash, verify, type webcrypto } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import pg from 'pg';
import { parseSignedRequest, TELEMETRY_PATH, type SignedRequest } from '../../../contracts/protocol/http-signature.ts';
import { loadUwsBinding } from '../../../platform/http/load-binding.ts';
import { createHttpApp, listenExclusively, type HttpRequest, type HttpResponse } from '../../../platform/http/uws.ts';
import { CopyRowEncoder, copyRows } from '../../../platform/postgres/copy-rows.ts';
import { pace } from '../../../testbed/load/timing.ts';
import { requireEnv } from '../require-setting.ts';
import { ALERT_LIMIT, ALERT_METRICS } from './messages.ts';

const STREAM = 'packs';
const TOPIC = 'alerts';
const COPY_EVERY_MS = 1000;
const COLUMNS = 4;
const ROW_BYTES = 64;

interface Reading {
  readonly device: string;
  readonly metric: string;
  readonly timeUs: number;
  readonly value: number;
}

interface SenmlRecord {
  readonly n: string;
  readonly v: number;
  readonly t?: number;
}

type SenmlPack = [SenmlRecord & { readonly bn: string; readonly bt: number }, ...SenmlRecord[]];

/** Trusts the pack's form, because validation is part of what Telltale adds. */
function parseReadings(text: string): Reading[] {
  const records = JSON.parse(text) as SenmlPack;
  const [{ bn, bt }] = records;
  const device = bn.slice(0, -':'.length);
  return records.map(({ n, v, t = 0 }) => ({ device, metric: n, timeUs: Math.round((bt + t) * 1e6), value: v }));
}

function parseKeys(text: string) {
  const pairs = JSON.parse(text) as [string, webcrypto.JsonWebKey][];
  return new Map(pairs.map(([name, key]) => [name, createPublicKey({ key, format: 'jwk' })]));
}

const app = createHttpApp(loadUwsBinding('auto'));
const keys = parseKeys(readFileSync(requireEnv('KEYS_PATH'), 'utf8'));
const writer = new Redis(requireEnv('REDIS_URL'));
const reader = new Redis(requireEnv('REDIS_URL'));
const database = await new pg.Pool({ connectionString: requireEnv('DATABASE_URL') }).connect();
const raised = new Set<string>();
const unstored: Reading[] = [];

const ignore = (): void => undefined;

function isAuthentic(headers: SignedRequest, content: Buffer): boolean {
  const claim = parseSignedRequest(headers, TELEMETRY_PATH);
  if (!claim.ok) return false;
  const { keyName, digestBase64, signed, signature } = claim.value;
  const key = keys.get(`${keyName.deviceId}/${keyName.keyId}`);
  if (key === undefined || hash('sha256', content, 'base64') !== digestBase64) return false;
  return verify('sha256', signed, { key, dsaEncoding: 'ieee-p1363' }, signature);
}

async function admit(headers: SignedRequest, content: Buffer): Promise<string> {
  if (!isAuthentic(headers, content)) return '401 Unauthorized';
  await writer.xadd(STREAM, '*', 'pack', content.toString());
  return '202 Accepted';
}

function handleTelemetry(response: HttpResponse, request: HttpRequest): void {
  const headers = {
    contentType: request.getHeader('content-type'),
    contentDigest: request.getHeader('content-digest'),
    signatureInput: request.getHeader('signature-input'),
    signature: request.getHeader('signature'),
  };
  let content = Buffer.alloc(0);
  let isAborted = false;
  const reply = (status: string): void => {
    if (!isAborted) response.cork(() => response.writeStatus(status).end());
  };
  response.onAborted(() => (isAborted = true));
  response.onData((chunk, isLast) => {
    content = Buffer.concat([content, Buffer.from(chunk)]);
    if (isLast) void admit(headers, content).then(reply);
  });
}

function detect({ device, metric, value }: Reading): void {
  if (!ALERT_METRICS.includes(metric)) return;
  if (value <= ALERT_LIMIT) {
    raised.delete(device);
  } else if (!raised.has(device)) {
    raised.add(device);
    app.publish(TOPIC, device);
  }
}

async function consume(): Promise<never> {
  let lastId = '0';
  for (;;) {
    const reply = await reader.xread('BLOCK', 0, 'STREAMS', STREAM, lastId);
    for (const [id, [, pack = '']] of reply?.[0]?.[1] ?? []) {
      lastId = id;
      const readings = parseReadings(pack);
      readings.forEach(detect);
      unstored.push(...readings);
    }
  }
}

async function store(): Promise<void> {
  for await (const _ of pace({ everyMs: COPY_EVERY_MS })) {
    if (unstored.length === 0) continue;
    const rows = new CopyRowEncoder(unstored.length * ROW_BYTES);
    for (const { device, metric, timeUs, value } of unstored.splice(0)) {
      rows.begin(COLUMNS);
      rows.text(Buffer.from(device));
      rows.text(Buffer.from(metric));
      rows.timestamptz(timeUs);
      rows.float8(value);
    }
    await copyRows(database, 'COPY readings FROM STDIN (FORMAT binary)', rows.end());
  }
}

await database.query(`CREATE TABLE readings
  (device text, metric text, time timestamptz, value double precision, PRIMARY KEY (device, metric, time))`);
process.once('SIGTERM', () => process.exit(0));
app.any(TELEMETRY_PATH, handleTelemetry);
app.ws<object>('/', {
  compression: 0,
  maxPayloadLength: 1024,
  maxBackpressure: 65_536,
  closeOnBackpressureLimit: 1,
  idleTimeout: 120,
  sendPingsAutomatically: true,
  upgrade: (response, request, context) =>
    response.upgrade({}, request.getHeader('sec-websocket-key'), '', '', context),
  open: (socket) => void socket.subscribe(TOPIC),
  message: ignore,
  ping: ignore,
  drain: ignore,
  dropped: ignore,
  close: ignore,
});
await listenExclusively(app, '127.0.0.1', Number(requireEnv('PORT')), 'PORT');
process.stdout.write('listening\n');
await Promise.all([consume(), store()]);
