import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adoptSensorSchema } from '../../../../../contracts/operations/gateways.ts';
import { openDecoder } from '../../../../support/sensor-messages.ts';

const ID = 'eui-0200000000000001';
const uplink = (message: object) => ({ end_device_ids: { dev_eui: ID.slice(4) }, uplink_message: message });

test('decoded fields are listed and mapped beside a normalized payload', () => {
  const { read, decoder } = openDecoder();
  const normalized = [{ air: { temperature: 21 } }, { air: { location: 'outdoor', temperature: 9 } }];
  const send = (decoded: object) => read('/up', uplink({ normalized_payload: normalized, decoded_payload: decoded }));
  const own = ['temperature=21 Cel', 'temperature_outdoor=9 Cel'];
  decoder.configure({ fields: { [ID]: { probe: ['temperature', 'Cel'] } } });
  assert.deepEqual(send({ probe: -18 }), ['temperature=-18 Cel', own[1], '!conflict']);
  assert.deepEqual(send({ room: 21 }), [own[1], '!conflict']);
  decoder.configure({ fields: { [ID]: { probe: ['freezer', 'Cel'] } } });
  assert.deepEqual(send({ probe: -17, status: 'Water Leak' }).slice(0, 2), ['freezer=-17 Cel', own[0]]);
  assert.deepEqual(decoder.device(ID)?.unmapped, [
    { field: 'status', value: 'Water Leak' },
    { field: 'room', value: 21 },
  ]);
});

test("every matching mapping applies, and an adoption's fields add to them", () => {
  const { send } = openDecoder({
    mappings: [
      { topic: 'site/+', fields: { a: ['a'], b: ['b'] } },
      { topic: 'site/well', device: 'pump', fields: { a: ['ignored'], c: ['c'] } },
    ],
    fields: { well: { b: ['depth'], d: ['d'] } },
  });
  const { readings, dropped } = send('site/well', { a: 1, b: 2, c: 3, d: 4 });
  assert.deepEqual(
    [readings.map(({ device, metric }) => `${device} ${metric}`), dropped],
    [['well depth', 'well d', 'well a', 'pump c'], []],
  );
});

test('an adoption accepts state texts that name both states', () => {
  const accepts = (unit: string) => adoptSensorSchema.safeParse({ sensor: 's', fields: { f: ['leak', unit] } }).success;
  const units = ['on=Water Leak|Flood,off=Dry', 'on=Wet', 'on=a,off=A', 'on=a,on=b', 'on=,off=b'];
  assert.deepEqual(units.map(accepts), [true, false, false, false, false]);
});

test('a normalized contact is a door', () => {
  const { read } = openDecoder();
  const states = ['open', 'closed'].flatMap((contactState) =>
    read('/up', uplink({ normalized_payload: [{ action: { contactState } }] })),
  );
  assert.deepEqual(states, ['door=true', 'door=false']);
});

test('only an uplink with undecoded data advises a codec', () => {
  const { send } = openDecoder();
  const deviceInfo = { devEui: ID.slice(4) };
  for (const [path, body, reason] of [
    ['/?event=up', { deviceInfo, fPort: 0, data: '', object: {} }, /no application data/],
    ['/?event=up', { deviceInfo, fPort: 2, data: 'AQ==' }, /codec/],
    ['/?event=up', { applicationID: '3', devEUI: 'AgAAAAAAAAE=', objectJSON: '{}' }, /v3 is not supported/],
    ['application/3/device/0200000000000001/rx', { applicationID: '3' }, /v3 is not supported/],
    ['/up', uplink({ f_cnt: 3 }), /no application data/],
    ['/up', uplink({ f_port: 2, frm_payload: 'AQ==' }), /payload formatter/],
  ] as const)
    assert.match(send(path, body).dropped[0]?.message ?? '', reason);
});

test('Shelly: meters and analog inputs are read, and any other value is reported until it is mapped', () => {
  const { read, decoder } = openDecoder();
  const notify = (params: object) => read('a/events/rpc', { src: 's', method: 'NotifyStatus', params });
  const meter = { id: 0, a_act_power: 1, b_voltage: 230, total_act_power: 3 };
  assert.deepEqual(notify({ 'em:0': meter }), ['power=3 W', 'power_a=1 W', 'voltage_b=230 V']);
  assert.deepEqual(notify({ 'em1:1': { act_power: 4 }, 'input:100': { percent: 45 } }), [
    'power_1=4 W',
    'analog_100=45 %',
  ]);
  const relayed = { 'bthomesensor:200': { id: 200, value: 41 } };
  assert.deepEqual(notify(relayed), ['!unmapped']);
  assert.deepEqual(decoder.device('s')?.unmapped, [{ field: 'bthomesensor:200.value', value: 41 }]);
  decoder.configure({ fields: { s: { 'bthomesensor:200.value': ['fridge', 'degF'], power: ['mains', null] } } });
  assert.deepEqual(notify(relayed), ['fridge=5 Cel']);
});

test("Shelly: an add-on's only probe is suggested as temperature", () => {
  const { send, decoder } = openDecoder();
  const suggestionsAfter = (params: object) => {
    send('a/events/rpc', { src: 's', method: 'NotifyStatus', params });
    return decoder.device('s')?.suggestedNames;
  };
  const first = { 'temperature:100': { tC: -18 }, 'switch:0': { temperature: { tC: 50 } } };
  assert.deepEqual(suggestionsAfter(first), { temperature_100: 'temperature' });
  assert.deepEqual(suggestionsAfter({ 'temperature:101': { tC: 4 } }), {});
});

test('Tasmota: a switch action is read at once, on the topic that discovery defines', () => {
  const custom = { ft: 'home/%topic%/%prefix%/', tp: ['c', 's', 't'], state: ['ZU', 'AUF'] };
  for (const [config, filter, topic, payload, expected] of [
    [{}, 'stat/+/RESULT', 'stat/room/RESULT', { Switch2: { Action: 'ON' } }, 'switch2=true'],
    [custom, 'home/room/s/RESULT', 'home/room/s/RESULT', { Lid: { Action: 'ZU' } }, 'lid=false'],
    [{ so: { 4: 1 } }, 'stat/room/+', 'stat/room/SWITCH1', { Switch1: { Action: 'ON' } }, 'switch1=true'],
    [{}, 'stat/+/RESULT', 'stat/room/RESULT', { Switch2: { Action: 'TOGGLE' } }, '!text'],
    [{}, 'stat/+/RESULT', 'stat/room/RESULT', { TelePeriod: 60, Button1: { Action: 'SINGLE' } }, '!not_a_reading'],
  ] as const) {
    const { send, read, decoder } = openDecoder();
    send('tasmota/discovery/020000000001/config', { mac: '020000000001', t: 'room', ...config });
    assert.ok(decoder.subscriptions().includes(filter), filter);
    assert.deepEqual([read(topic, payload), decoder.devices().length], [[expected], 1]);
  }
});

test('announcements are requested before states, except the numeric ones of a large installation', () => {
  const { decoder, announce } = openDecoder();
  const order = () => [...new Set(decoder.subscriptions().map((filter) => /^homeassistant\/(\w+)/.exec(filter)?.[1]))];
  const numeric = ['sensor', 'climate', 'water_heater', 'humidifier'];
  assert.deepEqual(order(), ['binary_sensor', 'device', ...numeric, undefined]);
  for (let index = 0; index <= 1000; index += 1) announce(`e${index}`, { dev: { ids: `d${index}` } });
  assert.deepEqual(order(), ['binary_sensor', 'device', undefined, ...numeric]);
});

test('the topics that adopted sensors and mappings need are known after a restart', () => {
  const before = openDecoder();
  before.announce('lid');
  for (const name of ['mine', 'other']) before.send(`tele/${name}/SENSOR`, { ENERGY: { Power: 1 } });
  const settings = { adopted: ['node', 'tasmota-mine'], mappings: [{ topic: 'tanks/+' }, { topic: '/push' }] };
  const { decoder } = openDecoder(settings, before.decoder.snapshot());
  assert.deepEqual(decoder.neededTopics(), ['lid', 'tele/mine/SENSOR', 'tanks/+']);
});
