import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

const THERMOMETER = { dev_cla: 'temperature', unit_of_meas: '°C' };

test('a template selects a value, and its fallback is never a reading', () => {
  for (const [template, payload, expected] of [
    ['{{value}}', ' 1e2 ', 'a=100'],
    ['{{ value | int }}', '-3.9', 'a=-3'],
    [`{{ value_json.a['b c'][1]["d"] | float(0) | round(1) }}`, { a: { 'b c': [0, { d: '2.26' }] } }, 'a=2.3'],
    ['{{ value_json | round }}', '2.5', 'a=2'],
    ['{{- value_json.v | round(2) -}}', { v: 0.375 }, 'a=0.38'],
    ['{{ value_json.v | default(0) | float(0) }}', {}, '!no_value'],
    ['{{ value_json.v | int(0) }}', { v: 'unknown' }, '!no_value'],
    ['{{ value_json.constructor }}', {}, '!no_value'],
    ['{{ value_json.v }}', { v: 'on' }, 'a=true'],
    ['{{ value_json.v }}', { v: '0x10' }, '!text'],
    ['{{ value_json.v }}', '{"w":NaN,"v":1}', 'a=1'],
    ['{{ value_json.v }}', '{"v":', '!malformed'],
    ['{{ float(value) }}', '2.5', 'a=2.5'],
    ['{{ (int(value_json.v, 0) | float) | round(1) }}', { v: 2.7 }, 'a=2'],
    ['{{ float(value_json.v, default=0) }}', {}, '!no_value'],
    ["{{ value_json.get('v', 0) }}", { v: 3 }, 'a=3'],
    ["{{ value_json['v'] if value_json.v is defined else 0 }}", { v: 3 }, 'a=3'],
    ['{{ value_json.v if value_json.v is not none else 0 }}', { v: null }, '!no_value'],
    ["{{ value_json.w.v | int if value_json is defined and 'w' in value_json else 0 }}", {}, '!no_value'],
    ['{% if value_json.v is defined %} {{ value_json.v }} {% else %} {{ this.state }} {% endif %}', { v: 3 }, 'a=3'],
  ] as const) {
    const { announce, read } = openDecoder();
    announce('a', { val_tpl: template });
    assert.deepEqual(read('a', payload), [expected], template);
  }
});

test('a template that computes is listed as not understood', () => {
  for (const template of [
    '{{ value|float * 10 }}',
    '{{ value }}0',
    '{{ value }}{{ value }}',
    '{{ value.x }}',
    '{{ values }}',
    '{{ value | abs }}',
    "{{ value | round(0, 'floor') }}",
    '{{ value | int(0, 16) }}',
    '{% if value %}1{% endif %}',
    '{{ float(value) / 10 }}',
    '{{ int(value, 0, 16) }}',
    '{{ float(value }}',
    '{{ value_json.v if value_json.v > 0 else 0 }}',
    '{{ value_json.v if value_json.ok is defined else 0 }}',
    '{{ value_json.v if value_json.v is defined else value_json.w }}',
  ]) {
    const { announce, read, decoder } = openDecoder();
    announce('a', { val_tpl: template });
    assert.deepEqual(read('a', '10'), ['!unrecognized'], template);
    assert.equal(decoder.device('node')?.notUnderstood[0]?.entity, 'a');
  }
});

test('binary payloads compare as Python texts', () => {
  const { announce, read } = openDecoder();
  announce('a', { val_tpl: '{{ value_json.v }}', pl_on: 'True', pl_off: 0 }, 'binary_sensor');
  const results = [true, 0, false, 'ON', null].flatMap((v) => read('a', { v }));
  assert.deepEqual(results, ['a=true', 'a=false', '!text', '!text', '!no_value']);
});

test('only the single thermometer is named temperature, and names survive announcements and restarts', () => {
  const { announce, read, decoder } = openDecoder();
  announce('probe', THERMOMETER);
  announce('temperature', { ...THERMOMETER, ent_cat: 'diagnostic' });
  assert.deepEqual(read('temperature', '40'), ['device_temperature=40 Cel']);
  assert.deepEqual(read('probe', '4'), ['temperature=4 Cel']);
  announce('second', THERMOMETER);
  const restarted = openDecoder({}, JSON.parse(JSON.stringify(decoder.snapshot())));
  assert.deepEqual(restarted.read('second', '6'), ['second=6 Cel']);
  assert.deepEqual(restarted.read('probe', '5'), ['temperature=5 Cel']);
  assert.ok(restarted.decoder.subscriptions().includes('probe'));
});

test('an entity keeps its metric when it migrates to a device announcement, until that withdraws it', () => {
  const { announce, read, send } = openDecoder();
  announce('level', { uniq_id: 'u' });
  assert.deepEqual(read('level', '1'), ['level=1']);
  send('homeassistant/sensor/node/level/config', { migrate_discovery: true });
  const device = { device: { identifiers: ['node'] }, '~': 'tank/+', state_topic: '~/state' };
  send('homeassistant/device/node/config', { ...device, components: { l: { platform: 'sensor', unique_id: 'u' } } });
  assert.deepEqual(read('tank/7/state', '2'), ['level=2']);
  send('homeassistant/device/node/config', { ...device, cmps: { l: { p: 'sensor' } } });
  assert.deepEqual(read('tank/7/state', '3'), ['!unrecognized']);
});

test('ids come from identifiers or connections, and similar ones stay distinct', () => {
  const { announce } = openDecoder();
  assert.deepEqual(announce('a', { dev: { cns: [['mac', '02:aa']] } }).devices, ['02:aa']);
  assert.deepEqual(announce('b', { dev: { ids: 'Tank A' } }).devices, ['Tank-A']);
  assert.match(announce('c', { dev: { ids: 'Tank/A' } }).devices.join(), /^Tank-A-[0-9a-f]{8}$/);
  assert.equal(announce('d', { dev: {} }).dropped[0]?.code, 'not_understood');
});

test('units become primary SenML units, or none', () => {
  for (const [unit, expected] of Object.entries({
    mS: '0.002 S',
    ms: '0.002 s',
    mHz: '0.002 Hz',
    'µS/cm': '0.0002 S/m',
    'μg/m³': '2e-9 kg/m3',
    gal: '7.570823568 l',
    kPa: '2000 Pa',
    mbar: '200 Pa',
    mmHg: '266.644 Pa',
    'm³/h': '0.000555555555555556 m3/s',
    C: '2 Cel',
    '°': '2 deg',
    lqi: '2',
  })) {
    const { announce, read } = openDecoder();
    announce('a', { unit_of_meas: unit });
    assert.deepEqual(read('a', '2'), [`a=${expected}`], unit);
  }
});

test('of retained states, only an alarm that is on is read', () => {
  const { announce, read } = openDecoder();
  announce('gas', { dev_cla: 'gas' }, 'binary_sensor');
  announce('door', { dev_cla: 'door' }, 'binary_sensor');
  assert.deepEqual(read('gas', 'ON', { retained: true }), ['gas=true']);
  assert.deepEqual(read('gas', 'OFF', { retained: true }), ['!retained']);
  assert.deepEqual(read('door', 'ON', { retained: true }), ['!retained']);
});

test('85 °C needs confirmation, unless the value before was near', () => {
  const { announce, read } = openDecoder();
  announce('t', THERMOMETER);
  const accepted = [20, 85, 85, 20, 85, -127, 85, 76, 85, 327.67].map((v) => read('t', v)[0] !== '!probe_error');
  assert.deepEqual(accepted, [true, false, true, true, false, false, false, true, true, false]);
});

test('a constant value every second is thinned, not silenced', () => {
  const { announce, send } = openDecoder();
  announce('a');
  const counts = [0, 1, 2, 3, 4].map((s) => send('a', '1', { at: START_S + 100 + s }).readings.length);
  assert.deepEqual(counts, [1, 0, 0, 1, 0]);
});

test('Zigbee2MQTT states are dated by last_seen, and missing discovery is explained', () => {
  const { announce, read, send } = openDecoder();
  assert.deepEqual(read('zigbee2mqtt/a', { v: 1 }), ['!discovery_off']);
  announce('v', { stat_t: 'zigbee2mqtt/a', val_tpl: '{{ value_json.v }}', dev: { ids: 'zigbee2mqtt_0x1' } });
  const state = (offsetS: number) => ({ v: 1, last_seen: (START_S + offsetS) * 1000 });
  const [reading] = send('zigbee2mqtt/a', state(-60)).readings;
  assert.deepEqual([reading?.time, reading?.timeSource], [START_S - 60, 'source']);
  const results = [-60, -8 * 86_400, 3600].flatMap((offsetS) => read('zigbee2mqtt/a', state(offsetS)));
  assert.deepEqual(results, ['!repeat', '!too_old', '!in_future']);
});

const THERMOSTAT = {
  current_temperature_topic: 'trv',
  current_temperature_template: '{{ value_json.local_temperature }}',
  temperature_state_topic: 'trv',
  temperature_state_template: '{{ value_json.setpoint }}',
  temperature_unit: 'C',
};

test("a control's values have the names that they have in line protocol", () => {
  const current = { curr_temp_t: 'trv', curr_temp_tpl: '{{ value_json.setpoint }}' };
  const humidity = { current_humidity_topic: '~v', '~': 'tr', val_tpl: '{{ value_json.setpoint }}' };
  for (const [component, config, expected] of [
    ['climate', THERMOSTAT, ['temperature=2.5 Cel', 'target_temperature=50 Cel']],
    ['climate', { ...current, min_temp: 45, max_temp: 95 }, ['temperature=10 Cel']],
    ['climate', { ...current, min_temp: 41, max_temp: 77 }, ['temperature=10 Cel']],
    ['climate', humidity, ['humidity=50 %RH']],
    ['water_heater', { ...current, temp_unit: 'F' }, ['temperature=10 Cel']],
    ['humidifier', { hum_stat_t: 'trv', hum_state_tpl: '{{ value_json.setpoint }}' }, ['target_humidity=50 %RH']],
  ] as const) {
    const { decoder, announce } = openDecoder();
    announce('control', config, component);
    const { read } = openDecoder({}, JSON.parse(JSON.stringify(decoder.snapshot())));
    assert.deepEqual(read('trv', { local_temperature: 2.5, setpoint: 50 }), expected, component);
  }
});

test("a control's value takes no name that a sensor has, or is renamed to", () => {
  for (const [sensor, fields] of [
    [THERMOMETER, {}],
    [{}, { probe: ['temperature', null] }],
  ] as const) {
    const { announce, read } = openDecoder({ adopted: ['node'], fields: { node: fields } });
    announce('climate', THERMOSTAT, 'climate');
    announce('probe', sensor);
    assert.deepEqual(read('trv', { local_temperature: 2.5 }), ['climate_temperature=2.5 Cel']);
  }
});
