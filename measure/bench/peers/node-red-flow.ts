import { signatureBase, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { ALERT_LIMIT, ALERT_METRICS } from './messages.ts';

const BATCH_MS = 250;

const SIGNATURE_BASE = signatureBase("${headers['content-type']}", '${digest}', '${parameters}');

/** Answers on its first output, and passes an authentic message to its second in the form that MQTT delivers. */
const VERIFY = `
const { createHash, verify } = global.get('crypto');
const { headers } = msg.req;
const parameters = headers['signature-input'].slice('sig1='.length);
const [, keyName, device] = /keyid="(([^/]+)[^"]+)"/.exec(parameters);
const key = global.get('keys').get(keyName);
const digest = 'sha-256=:' + createHash('sha256').update(msg.payload).digest('base64') + ':';
const signed = Buffer.from(\`${SIGNATURE_BASE}\`);
const signature = Buffer.from(headers.signature.slice('sig1=:'.length, -1), 'base64');
const reply = (statusCode) => ({ res: msg.res, statusCode, payload: '' });
if (!key || !verify('sha256', signed, { key, dsaEncoding: 'ieee-p1363' }, signature)) return [reply(401), null];
const records = JSON.parse(msg.payload);
const rows = new Map();
for (const { n, v, t = 0 } of records) {
  const timeMs = Math.round((records[0].bt + t) * 1000);
  if (!rows.has(timeMs)) rows.set(timeMs, {});
  rows.get(timeMs)[n] = v;
}
return [reply(202), { payload: { device, rows: [...rows] } }];`;

const DETECT = `
const { device, rows } = msg.payload;
const raised = context.get('raised') ?? {};
for (const [, fields] of rows) {
  const isAbove = ${ALERT_METRICS.map((metric) => `fields.${metric} > ${ALERT_LIMIT}`).join(' || ')};
  if (isAbove !== (raised[device] ?? false)) node.send({ topic: isAbove ? 'raised' : 'cleared', payload: device });
  raised[device] = isAbove;
}
context.set('raised', raised);`;

const TO_POINTS = `
const tags = { device: msg.payload.device };
const points = msg.payload.rows.map(([timestamp, fields]) => ({ measurement: 'readings', tags, fields, timestamp }));`;

const WRITE_AT_ONCE = `${TO_POINTS}
return { payload: points };`;

const WRITE_IN_BATCHES = `${TO_POINTS}
const batch = context.get('batch') ?? [];
if (batch.length === 0) setTimeout(() => node.send({ payload: batch.splice(0) }), ${BATCH_MS});
batch.push(...points);
context.set('batch', batch);`;

export interface FlowOptions {
  readonly isBatched: boolean;
  /** Takes Telltale's signed requests over HTTP, instead of plain messages over MQTT. */
  readonly verifies: boolean;
}

/** Messages in, a threshold with its alerts on MQTT, and every reading into InfluxDB. */
export function createFlow(
  ports: { readonly mqtt: number; readonly influx: number },
  { isBatched, verifies }: FlowOptions,
): object[] {
  const node = (id: string, type: string, next: string[], fields: object) => ({
    id,
    type,
    z: 'flow',
    wires: [next],
    ...fields,
  });
  const mqtt = { broker: 'broker', qos: '1' };
  const consumers = ['detect', 'points'];
  const plainInput = [node('in', 'mqtt in', consumers, { ...mqtt, topic: 'readings', datatype: 'json' })];
  const signedInput = [
    node('in', 'http in', ['verify'], { method: 'post', url: TELEMETRY_PATH }),
    node('verify', 'function', [], { func: VERIFY, outputs: 2, wires: [['reply'], consumers] }),
    node('reply', 'http response', [], {}),
  ];
  return [
    { id: 'flow', type: 'tab' },
    { id: 'broker', type: 'mqtt-broker', broker: '127.0.0.1', port: ports.mqtt, autoConnect: true },
    { id: 'influx', type: 'influxdb', hostname: '127.0.0.1', port: ports.influx, database: 'bench' },
    ...(verifies ? signedInput : plainInput),
    node('detect', 'function', ['alerts'], { func: DETECT, outputs: 1 }),
    node('alerts', 'mqtt out', [], mqtt),
    node('points', 'function', ['store'], { func: isBatched ? WRITE_IN_BATCHES : WRITE_AT_ONCE, outputs: 1 }),
    node('store', 'influxdb batch', [], { influxdb: 'influx', precision: 'ms' }),
  ];
}
