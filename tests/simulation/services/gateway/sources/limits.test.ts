import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseDeviceId } from '../../../../../core/identity/ids.ts';
import { parseMetricName } from '../../../../../core/telemetry/reading.ts';
import { primaryUnitOf } from '../../../../../core/telemetry/units.ts';
import { unicodeStringArbitrary } from '../../../../../measure/fuzz/arbitraries/any-text.ts';
import { MAX_DISCOVERED_DEVICES } from '../../../../../services/gateway/sources/decoder.ts';
import { MAX_MESSAGE_BYTES } from '../../../../../services/gateway/sources/size-limits.ts';
import { isTopicFilter } from '../../../../../services/gateway/sources/topic-filter.ts';
import { openDecoder } from '../../../../support/sensor-messages.ts';

test('oversized, binary, deeply nested and prototype-polluting payloads get a reason', () => {
  const { read } = openDecoder();
  const topic = 'tele/a/SENSOR';
  assert.deepEqual(read(topic, ' '.repeat(MAX_MESSAGE_BYTES + 1)), ['!too_large']);
  assert.deepEqual(read(topic, Uint8Array.of(0xff, 0x7b)), ['!malformed']);
  assert.deepEqual(read(topic, '"\\'.repeat(100_000)), ['!malformed']);
  assert.deepEqual(read(topic, `{"a":${'['.repeat(100_000)}${']'.repeat(100_000)},"b":1}`), ['b=1', '!limit']);
  assert.deepEqual(read(topic, '{"__proto__":{"polluted":1,"big":1e999}}'), ['polluted=1', '!no_value']);
  assert.equal('polluted' in {}, false);
});

test('a flood of devices evicts the oldest with its announcements, but none that is adopted', () => {
  const { send, announce, read, decoder } = openDecoder({ adopted: ['node'] });
  announce('a');
  announce('b', { dev: { ids: 'other' } });
  for (let id = 0; id < MAX_DISCOVERED_DEVICES; id += 1) send(`tele/${id}/SENSOR`, { S: { Power: 1 } });
  assert.equal(decoder.devices().length, MAX_DISCOVERED_DEVICES);
  assert.deepEqual([...read('a', '1'), ...read('b', '1')], ['a=1', '!unrecognized']);
});

test('a device has at most 64 metrics and 256 entities, and diagnostics yield first', () => {
  const { send } = openDecoder();
  const cmps = Object.fromEntries(
    Array.from({ length: 300 }, (_, n) => [
      `m${n}`,
      { p: 'sensor', ent_cat: n < 255 ? 'diagnostic' : undefined, en: true },
    ]),
  );
  const announced = send('homeassistant/device/d/config', { dev: { ids: 'd' }, stat_t: 's', cmps });
  assert.equal(announced.dropped[0]?.code, 'limit');
  const { readings, dropped } = send('s', '1');
  assert.deepEqual([readings.length, readings[0]?.metric, dropped[0]?.code], [64, 'm255', 'limit']);
});

test('values and repeated announcements do not change the revision', () => {
  const { announce, send, decoder } = openDecoder();
  announce('a');
  send('a', '1');
  const { revision } = decoder;
  announce('a');
  send('a', '2');
  assert.equal(decoder.revision, revision);
});

test('whatever the fields hold, readings are valid and no decoder fails', async () => {
  const any = fc.oneof(fc.jsonValue({ maxDepth: 2 }), unicodeStringArbitrary(), fc.double(), fc.constant('s'));
  const eui = '0200000000000001';
  const messages = (a: unknown, b: unknown, c: unknown, key: string): readonly (readonly [string, unknown])[] => [
    ['homeassistant/sensor/x/config', { stat_t: a, dev: { ids: b }, unit_of_meas: c }],
    [
      'homeassistant/device/y/config',
      { stat_t: 's', dev: { ids: a }, cmps: { [key]: { p: 'sensor', val_tpl: b }, c } },
    ],
    ['s', c],
    ['tasmota/discovery/02DD00000001/config', { t: a, ft: b, tp: c, state: c }],
    ['tele/a/SENSOR', { [key]: a, DS: { Id: b, Temperature: c }, TempUnit: a }],
    ['a/events/rpc', { src: a, method: 'NotifyStatus', params: { 'switch:0': { apower: b, aenergy: c }, [key]: c } }],
    [
      '/',
      { end_device_ids: { dev_eui: eui, device_id: a }, received_at: b, uplink_message: { normalized_payload: c } },
    ],
    ['/?event=up', { deviceInfo: { devEui: eui }, rxInfo: a, object: { v: b, [key]: c } }],
    ['rtl_433/a/events', { model: a, id: b, [`${key}_F`]: c }],
    ['udp:1', `{'EHZ', 1800000000, ${JSON.stringify(a)}}`],
  ];
  await fc.assert(
    fc.property(any, any, any, unicodeStringArbitrary(), (a, b, c, key) => {
      const settings = { shakes: { a: { device: key, model: 'RS1D' } }, defaultFields: { v: [key, 'kWh'] } } as const;
      const { send, decoder } = openDecoder(settings);
      for (const [address, body] of messages(a, b, c, key)) {
        const { readings, dropped } = send(address, body, { from: 'a' });
        for (const { message } of dropped)
          assert.ok(message.length <= 300 && !message.includes('decoder failed'), message);
        for (const { device, metric, value, unit, time } of readings) {
          assert.ok(parseDeviceId(device) && parseMetricName(metric), `${device} ${metric}`);
          assert.ok(Number.isFinite(Number(value)) && Number.isFinite(time));
          assert.equal(unit === null ? null : primaryUnitOf(unit)?.unit, unit);
        }
      }
      assert.ok(decoder.subscriptions().every(isTopicFilter));
      const stored = JSON.stringify(decoder.snapshot());
      assert.deepEqual(
        JSON.parse(JSON.stringify(openDecoder({}, JSON.parse(stored)).decoder.snapshot())),
        JSON.parse(stored),
      );
      assert.deepEqual(openDecoder({}, { devices: [a], homeAssistant: b, tasmota: [c] }).decoder.devices(), []);
    }),
    { numRuns: 200 },
  );
});
