import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayInventorySchema } from '../../../../contracts/protocol/gateway.ts';
import { Inventory } from '../../../../services/gateway/control/inventory.ts';
import { renameMetric } from '../../../../services/gateway/control/rename-metric.ts';
import { createMessageDecoder } from '../../../../services/gateway/sources/message-decoder.ts';
import { matchTopic } from '../../../../services/gateway/sources/topic-filter.ts';
import { openDecoder, START_S } from '../../../support/sensor-messages.ts';

test('a topic shows what a message became, not that the radio repeated it', () => {
  const { decoder } = openDecoder();
  const inventory = new Inventory(decoder);
  const message = { topic: 'rtl_433/pi/events', payload: Buffer.from('{"model":"Nexus","id":1,"temperature_C":4}') };
  for (const at of [START_S, START_S + 0.1]) inventory.record(message, at, decoder.decode({ ...message, at }));
  const [topic] = inventory.report().topics;
  assert.deepEqual([topic?.readings.map(({ value }) => value), topic?.dropped], [[4], []]);
});

test('a Tasmota probe is named after the device it is wired to', () => {
  const { decoder, send } = openDecoder();
  send('tasmota/discovery/AABBCCDDEEFF/config', { mac: 'AABBCCDDEEFF', t: 'plug', dn: 'Freezer plug' });
  send('tele/plug/SENSOR', { 'DS18B20-2': { Id: '0316A2', Temperature: 4 } });
  assert.equal(decoder.device('ds18b20-0316a2')?.name, 'DS18B20-2 on Freezer plug');
});

test('usual names are suggested before the first reading, and a rename never merges two metrics', () => {
  const { decoder, announce, read } = openDecoder();
  announce('floor_wet', { dev_cla: 'moisture' }, 'binary_sensor');
  announce('soil', { dev_cla: 'moisture' });
  announce('library_co2', { dev_cla: 'carbon_dioxide' });
  assert.deepEqual(decoder.device('node')?.suggestedNames, { floor_wet: 'water_leak', library_co2: 'co2' });
  assert.deepEqual([read('floor_wet', 'ON'), read('soil', '3')], [['floor_wet=true'], ['soil=3']]);
  const device = decoder.device('node') ?? assert.fail();
  assert.equal(renameMetric(device, { floor_wet: ['water_leak', null] }, 'floor_wet'), 'water_leak');
  assert.equal(renameMetric(device, { floor_wet: ['soil', null] }, 'floor_wet'), 'floor_wet');
});

test('an alarm from a clock that is ahead is offered with its arrival time', () => {
  const { send, announce } = openDecoder();
  const config = { dev_cla: 'moisture', val_tpl: '{{ value_json.leak }}', dev: { ids: 'zigbee2mqtt_0x1' } };
  announce('leak', { ...config, origin: { name: 'Zigbee2MQTT' } }, 'binary_sensor');
  const at = START_S + 100;
  const { readings, futureAlarms } = send('leak', { leak: 'ON', last_seen: (at + 120) * 1000 }, { at });
  assert.deepEqual([readings, futureAlarms?.map(({ value, time }) => [value, time])], [[], [[true, at]]]);
});

test("a sensor's drop reasons outlast its next message, and routine ones do not displace them", () => {
  const { decoder } = openDecoder();
  const inventory = new Inventory(decoder);
  const probe = (celsius: number) => JSON.stringify({ SHT3X: { Temperature: celsius } });
  for (const [index, text] of [probe(4), probe(6551), '{"SHT', probe(6552), probe(5)].entries()) {
    const [message, at] = [{ topic: 'tele/shed/SENSOR', payload: Buffer.from(text) }, START_S + 10 * index];
    inventory.record(message, at, decoder.decode({ ...message, at }));
  }
  const reasons = () => gatewayInventorySchema.parse(inventory.report()).sensors[0]?.dropped ?? [];
  assert.deepEqual(
    reasons().map(({ reason, count, at }) => [reason, count, at - START_S]),
    [
      ['temperature is 6552 °C, which no sensor can measure.', 2, 30],
      ['The payload is not a JSON object. Check that the sender uses JSON.', 1, 20],
    ],
  );
  const many = JSON.stringify(Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`m${n}`, n])));
  const message = { topic: 'tele/shed/SENSOR', payload: Buffer.from(many) };
  for (const retained of [false, false, true])
    inventory.record(message, START_S + 50, decoder.decode({ ...message, retained, at: START_S + 50 }));
  assert.deepEqual(
    reasons().map(({ code }) => code),
    ['retained', 'repeat', 'probe_error', 'malformed'],
  );
});

test('the status warns of a burst of announcements that a broker may have cut short', () => {
  const inventory = new Inventory(openDecoder().decoder);
  const message = { topic: 'homeassistant/sensor/a/config', payload: Buffer.from('{}'), retained: true };
  const noteAfter = (count: number, atS: number) => {
    for (let sent = 0; sent < count; sent += 1)
      inventory.record(message, atS, { source: 'home-assistant', readings: [], dropped: [], devices: [] });
    return inventory.discoveryNote?.text;
  };
  assert.deepEqual([noteAfter(4000, START_S), noteAfter(4000, START_S + 60)], [undefined, undefined]);
  assert.match(noteAfter(2000, START_S + 61) ?? '', /max_queued_messages/);
});

test('a dropped value is reported under its stored name until a later one is accepted', () => {
  const { decoder, announce, send } = openDecoder();
  const inventory = new Inventory(decoder);
  announce('Hall-Alarm', { dev_cla: 'smoke', pl_on: true, pl_off: false }, 'binary_sensor');
  const after = (payload: string, isWatched = true) => {
    inventory.record({ topic: 'Hall-Alarm', payload: Buffer.from(payload) }, START_S, send('Hall-Alarm', payload));
    const own = decoder.device('node')?.metrics[0]?.name ?? '';
    return inventory
      .droppedValues([{ sensor: 'node', device: 'hall', fields: { [own]: ['alarm', null] } }], () => isWatched)
      .map(({ device, metric }) => `${device} ${metric}`);
  };
  assert.deepEqual(
    [after('false'), after('burning'), after('burning', false), after('true')],
    [[], ['hall alarm'], [], []],
  );
});

test('1, 0, ON and OFF stand for true and false payloads, and "fire" is an alarm', () => {
  const { announce, read } = openDecoder();
  announce('leak', { pl_on: true, pl_off: false }, 'binary_sensor');
  announce('contact', { pl_on: false, pl_off: true }, 'binary_sensor');
  announce('smoke');
  assert.deepEqual(
    ['1', '0', 'ON', 'OFF', '2'].flatMap((payload) => read('leak', payload)),
    ['leak=true', 'leak=false', 'leak=true', 'leak=false', '!text'],
  );
  assert.deepEqual([read('contact', 'ON'), read('smoke', 'fire')], [['!text'], ['smoke=true']]);
});

test('the third dropped value in a row makes the loss ongoing', () => {
  const { decoder, announce, send } = openDecoder();
  const inventory = new Inventory(decoder);
  announce('probe', { unit_of_meas: '°C' });
  const ongoing = ['err', 'err', '4', 'err', 'err', 'err'].map((payload) => {
    inventory.record({ topic: 'probe', payload: Buffer.from(payload) }, START_S, send('probe', payload));
    return inventory.droppedValues([{ sensor: 'node', device: 'hall', fields: null }], () => true)[0]?.ongoing;
  });
  assert.deepEqual(ongoing, [false, false, undefined, false, false, true]);
});

test('an announcement that loses its unit keeps it, also after a restart', () => {
  const { decoder, announce, send } = openDecoder();
  announce('probe', { unit_of_meas: '°F' });
  send('probe', '32');
  announce('probe');
  const restarted = createMessageDecoder({}, JSON.parse(JSON.stringify(decoder.snapshot())));
  const [reading] = restarted.decode({ at: START_S + 60, topic: 'probe', payload: '50' }).readings;
  assert.deepEqual([reading?.value, reading?.unit, reading?.raw], [10, 'Cel', 50]);
});

test('an rtl_433 event is read once, on whichever topics it is published', () => {
  const payload = JSON.stringify({ model: 'Acurite-986', id: 4711, temperature_C: -19 });
  const layouts = ['4711', 'Acurite-986/4711', 'pi/Acurite-986/2F/4711', 'pi/events/Acurite-986/2F/4711'];
  for (const topic of layouts.map((levels) => `rtl_433/${levels}`)) {
    const decoder = createMessageDecoder();
    const matches = (name: string) => decoder.subscriptions().filter((filter) => matchTopic(filter, name)).length;
    assert.deepEqual([topic, 'rtl_433/pi/devices/Acurite-986/4711/temperature_C'].map(matches), [1, 0]);
    const counts = [
      { topic, payload },
      { topic: 'rtl_433/pi/events', payload },
      { topic: `${topic}/temperature_C`, payload: '-19' },
    ].map((message) => decoder.decode({ at: START_S, ...message }).readings.length);
    assert.deepEqual(counts, [1, 0, 0], topic);
  }
});

test('an announced state class is reported where the platform would guess otherwise, until the platform has it', () => {
  const { decoder, announce } = openDecoder();
  const inventory = new Inventory(decoder);
  const entities = {
    rain: { stat_cla: 'total_increasing', unit_of_meas: 'mm' },
    energy: { stat_cla: 'total_increasing', unit_of_meas: 'kWh' },
    cistern: { stat_cla: 'measurement', unit_of_meas: 'm³' },
    uptime: { stat_cla: 'total_increasing', unit_of_meas: 's', dev_cla: 'duration' },
  };
  for (const [topic, config] of Object.entries(entities)) {
    announce(topic, config);
    const message = { topic, payload: Buffer.from('5') };
    inventory.record(message, START_S, decoder.decode({ ...message, at: START_S }));
  }
  const units = { rain: 'mm', energy: 'kWh', cistern: 'm3', uptime: 's' };
  const adoption = { sensor: 'node', device: 'node', model: null, fields: null, key_id: null, stated_units: units };
  const reported = (counters: Record<string, boolean>) =>
    inventory.descriptions([{ ...adoption, counters }])?.map(({ metric, counter }) => `${metric} ${counter}`);
  assert.deepEqual(reported({}), ['rain true', 'cistern false']);
  assert.deepEqual(reported({ rain: true, cistern: false }), []);
});
