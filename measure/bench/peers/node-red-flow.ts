import { ALERT_LIMIT, ALERT_METRICS } from './messages.ts';

const BATCH_MS = 250;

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

/** MQTT in, a threshold with its alerts on MQTT, and every reading into InfluxDB. */
export function createFlow(ports: { readonly mqtt: number; readonly influx: number }, isBatched: boolean): object[] {
  const node = (id: string, type: string, next: string[], fields: object) => ({
    id,
    type,
    z: 'flow',
    wires: [next],
    ...fields,
  });
  const mqtt = { broker: 'broker', qos: '1' };
  return [
    { id: 'flow', type: 'tab' },
    { id: 'broker', type: 'mqtt-broker', broker: '127.0.0.1', port: ports.mqtt, autoConnect: true },
    { id: 'influx', type: 'influxdb', hostname: '127.0.0.1', port: ports.influx, database: 'bench' },
    node('in', 'mqtt in', ['detect', 'points'], { ...mqtt, topic: 'readings', datatype: 'json' }),
    node('detect', 'function', ['alerts'], { func: DETECT, outputs: 1 }),
    node('alerts', 'mqtt out', [], mqtt),
    node('points', 'function', ['store'], { func: isBatched ? WRITE_IN_BATCHES : WRITE_AT_ONCE, outputs: 1 }),
    node('store', 'influxdb batch', [], { influxdb: 'influx', precision: 'ms' }),
  ];
}
