import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Inventory } from '../../../../../services/gateway/control/inventory.ts';
import type { DecoderSettings } from '../../../../../services/gateway/sources/decoder.ts';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

/** `<device> <metric>=<value> <unit>` for each reading of a new gateway, then `!<code>` for each reason. */
function readLines(...lines: string[]): string[] {
  const { readings, dropped } = openDecoder().send('/write', lines.join('\n'));
  return [
    ...readings.map(({ device, metric, value, unit }) => `${device} ${metric}=${value} ${unit ?? ''}`.trim()),
    ...dropped.map(({ code }) => `!${code}`),
  ];
}

const readEntity = (domain: string, fields: string, measurement = `${domain}.x`): string =>
  readLines(`${measurement},domain=${domain},entity_id=x ${fields}`).join(', ').replaceAll('x ', '');

/** A decoder and its inventory, with `a` adopted and every metric watched. */
function openGateway() {
  const { decoder, send } = openDecoder({ adopted: ['a'] });
  const inventory = new Inventory(decoder);
  const adoption = { sensor: 'a', device: 'a', model: null, fields: null, key_id: null };
  return {
    send: (path: string, body: unknown): string[] => {
      const result = send(path, body);
      inventory.record({ path, payload: Buffer.alloc(0) }, START_S, result);
      return result.dropped.map(({ code }) => code);
    },
    findings: () => inventory.misreadings([adoption], () => true, START_S).map((each) => `${each.kind} ${each.metric}`),
  };
}

test('Home Assistant: what a controller measures has the usual name, and its target has another', () => {
  assert.equal(
    readEntity('climate', 'state="off",value=0,min_temp=7,max_temp=35,current_temperature=1,temperature=20'),
    'temperature=1 Cel, target_temperature=20 Cel',
  );
  assert.equal(readEntity('climate', 'min_temp=45,max_temp=95,current_temperature=50'), 'temperature=10 Cel');
  assert.equal(readEntity('water_heater', 'min_temp=110,max_temp=140,temperature=122'), 'target_temperature=50 Cel');
  assert.equal(
    readEntity('humidifier', 'state="on",value=1,current_humidity=35,humidity=50'),
    'humidifier=true, humidity=35 %RH, target_humidity=50 %RH',
  );
  assert.equal(readEntity('number', 'value=5,device_class_str="temperature"', '°C'), 'target_temperature=5 Cel');
});

test('Home Assistant: a class and a unit are found wherever its settings put them', () => {
  const expected = 'temperature=10 Cel';
  assert.equal(readEntity('sensor', 'value=50,device_class_str="temperature",battery_level=3', '°F'), expected);
  assert.equal(readEntity('sensor', 'value=50,unit_of_measurement_str="°F"', 'sensor__temperature'), expected);
  assert.equal(readEntity('sensor', 'value=50', 'state,device_class=temperature,unit_of_measurement=°F'), expected);
  assert.equal(
    readEntity('weather', 'state="fog",temperature=50,temperature_unit_str="°F",pressure=1000,pressure_unit_str="hPa"'),
    `${expected}, pressure=100000 Pa`,
  );
});

test('Home Assistant: an entity has the name that it is offered over MQTT, and a state is stored once', () => {
  for (const [component, deviceClass, name] of [
    ['binary_sensor', 'moisture', 'water_leak'],
    ['binary_sensor', 'battery', 'battery_low'],
    ['sensor', 'carbon_dioxide', 'co2'],
  ] as const) {
    const { announce, decoder } = openDecoder();
    announce('own', { dev_cla: deviceClass }, component);
    assert.deepEqual(decoder.device('node')?.suggestedNames, { own: name });
    const [state, value] = component === 'sensor' ? ['', 0] : ['state="off",', false];
    assert.equal(readEntity(component, `${state}value=0,device_class_str="${deviceClass}"`), `${name}=${value}`);
  }
  assert.equal(readEntity('cover', 'state="open",value=1,device_class_str="door"'), 'door=true');
});

test('Home Assistant: added tags change neither the device nor the name, and a mapping reads an attribute', () => {
  const line =
    '°C,domain=sensor,entity_id=x,host=hass,friendly_name=Fridge value=4,device_class_str="temperature",rssi=-70';
  assert.deepEqual(readLines(line), ['x temperature=4 Cel']);
  const { read } = openDecoder({ fields: { x: { 'sensor/rssi': ['signal', null] } } });
  assert.deepEqual(read('/write', line), ['signal=-70', 'temperature=4 Cel']);
});

test('Telegraf: a Modbus unit is a device, and a disk is a part of its host', () => {
  assert.deepEqual(
    readLines(
      'modbus,host=pi,name=Freezer,slave_id=1,type=holding_register temperature=-18,power=230',
      'modbus,host=pi,name=Fridge,slave_id=2,type=holding_register temperature=4',
      'disk,device=sda1,fstype=ext4,host=pi,mode=rw,path=/ used_percent=20',
    ),
    ['Freezer temperature=-18 Cel', 'Freezer power=230', 'Fridge temperature=4 Cel', 'pi disk_used_percent_sda1=20 %'],
  );
  const sharingName = readLines(...[1, 2].map((unit) => `modbus,name=bus,slave_id=${unit} power=${unit}`));
  assert.match(sharingName.join(), /^bus power=1,bus power_modbus_\w+=2$/);
});

const telegrafDisk = (device: string, percent: number) => ({
  fields: { used_percent: percent },
  name: 'disk',
  tags: { device, host: 'pi', mode: 'rw' },
  timestamp: START_S,
});

test('Telegraf: its JSON gives the series that its lines give, alone or in a batch', () => {
  const disks = [telegrafDisk('sda1', 91), telegrafDisk('sdb1', 12)];
  const expected = ['disk_used_percent_sda1=91 %', 'disk_used_percent_sdb1=12 %'];
  assert.deepEqual(openDecoder().read('/sensors/pi', { metrics: disks }), expected);
  const { read } = openDecoder();
  assert.deepEqual(
    disks.map((disk) => read('sensors/pi', disk)[0]),
    expected,
  );
  const withoutHost = { fields: { used_percent: 40, swap: null }, name: 'mem', tags: {}, timestamp: START_S };
  const { fields = [] } = openDecoder().send('sensors/nas', withoutHost);
  assert.deepEqual(
    fields.map(({ device, field, outcome }) => `${device} ${field} ${outcome}`),
    ['nas mem/used_percent stored', 'nas mem/swap lost'],
  );
});

test('Telegraf: a bad entry or value of a batch is reported, and costs only itself', () => {
  const disk = telegrafDisk('sda1', 91);
  const metrics = [
    { ...disk, name: null },
    { ...disk, fields: { ...disk.fields, free: null } },
  ];
  assert.deepEqual(openDecoder().read('/sensors/pi', { metrics }), [
    'disk_used_percent_sda1=91 %',
    '!malformed',
    '!no_value',
  ]);
});

test('Telegraf: a sender whose JSON was stored as flat JSON keeps its metric', () => {
  const { read } = openDecoder({ adopted: ['pi'], storedMetrics: { pi: { 'fields.used_percent': null } } });
  assert.equal(read('sensors/pi', telegrafDisk('sda1', 91))[0], 'fields.used_percent=91');
});

test('Telegraf: a UPS keeps its metrics in a power cut', () => {
  const { read } = openDecoder();
  const readUps = (status: string, charge: number) =>
    read('/write', `upsd,host=nas,${status}=true,ups_name=rack battery_charge_percent=${charge}i`);
  assert.deepEqual(readUps('status_OL', 100), ['upsd_battery_charge_percent_rack=100 %']);
  assert.deepEqual(readUps('status_OB', 30), ['upsd_battery_charge_percent_rack=30 %']);
});

test('Tasmota: lines give the metrics and probes that its MQTT messages give', () => {
  const sensors = { AM2301: { Temperature: 21, Humidity: 40 }, DS18B20: { Id: '0114A0', Temperature: 4 } };
  const { readings } = openDecoder().send('tele/t/SENSOR', { ...sensors, ESP32: { Temperature: 50 } });
  const lines = readLines(
    'temperature,device=tasmota-t,sensor=am2301 value=21',
    'humidity,device=tasmota-t,sensor=am2301 value=40',
    'temperature,device=tasmota-t,sensor=esp32 value=50',
    'temperature,device=tasmota-t,sensor=ds18b20,id=0114A0 value=4',
  );
  assert.deepEqual(
    lines,
    readings.map(({ device, metric, value, unit }) => `${device} ${metric}=${value} ${unit}`),
  );
});

test('a unit tag is no part of the name, and only another quantity is another series', () => {
  const { read } = openDecoder();
  assert.deepEqual(read('/write', 'temperature,device=a,unit=F value=50'), ['temperature=10 Cel']);
  assert.deepEqual(read('/write', 'temperature,device=a,unit=C value=11'), ['temperature=11 Cel']);
  const powers = readLines('power,device=a,unit=W value=1', 'power,device=a,unit=VA value=2');
  assert.match(powers.join(), /^a power=1 W,a power_power_\w+=2 VA$/);
});

test('a series that a changed tag replaces has moved, until it is sent again', () => {
  const { send, findings } = openGateway();
  const sendOn = (network: string) => send('/write', `wifi,device=a,SSID=${network} rssi=-60`);
  assert.deepEqual([sendOn('home'), sendOn('guest'), findings()], [[], ['moved'], []]);
  assert.deepEqual([sendOn('guest'), findings()], [[], ['moved wifi_rssi_home']]);
  for (const network of ['home', 'guest', 'home', 'guest']) assert.deepEqual([sendOn(network), findings()], [[], []]);
});

test('JSON: senders that take turns on one path share a metric, but one that replaces another does not', () => {
  const { send, findings } = openGateway();
  const sendAs = (device: string) => send('/sensors/a', { device, temperature: device.length });
  assert.deepEqual([sendAs('fridge'), sendAs('freezer'), findings()], [[], ['shared_identity'], []]);
  assert.deepEqual([sendAs('fridge'), findings()], [[], ['shared temperature']]);
});

test('JSON: an entry of a list is named by its id, wherever it stands', () => {
  const { read } = openDecoder();
  const probes = [
    { id: '28aa', temperature: -18 },
    { id: '28bb', temperature: 50, unit: 'F' },
  ];
  assert.deepEqual(read('/sensors/a', { probes }), ['temperature_28aa=-18 Cel', 'temperature_28bb=10 Cel']);
  assert.deepEqual(read('/sensors/a', { probes: probes.slice(1) }), ['temperature_28bb=10 Cel']);
  assert.deepEqual(read('/sensors/a', { volts: [230, 231] }), ['volts-0-=230', 'volts-1-=231']);
});

test('JSON: entries with a time are dated readings of one metric, oldest first', () => {
  const { send, read } = openDecoder();
  const readings = [
    { ts: START_S - 20, temperature: 14 },
    { ts: START_S - 80, temperature: 4 },
  ];
  assert.deepEqual(
    send('/sensors/a', { readings }).readings.map(({ metric, value, time }) => [metric, value, START_S - time]),
    [
      ['temperature', 4, 80],
      ['temperature', 14, 20],
    ],
  );
  assert.deepEqual(read('/sensors/a', { readings: [{ ts: 5000, temperature: 9 }] }), ['temperature=9 Cel', '!no_time']);
});

const CPU_LINES = Array.from({ length: 7 }, (_, core) => {
  const fields = Array.from({ length: 10 }, (_unused, index) => `time_${index}=1`);
  return `cpu,cpu=cpu${core},host=big ${fields.join(',')}`;
});
const DISK_LINE = 'disk,device=sda1,host=big,path=/ free=5';

/** A gateway to which the sensor `big` has sent more values than a device can have. */
function openFullSensor(settings?: DecoderSettings) {
  const { decoder, send } = openDecoder(settings);
  const inventory = new Inventory(decoder);
  const write = (line: string): string[] => {
    const result = send('/write', line);
    inventory.record({ path: '/write', payload: Buffer.alloc(0) }, START_S, result);
    return result.dropped.map(({ message }) => message);
  };
  assert.equal(write([...CPU_LINES, DISK_LINE].join('\n')).length, 7);
  return { decoder, inventory, write, listed: () => inventory.latestValues('big').map(({ metric }) => metric) };
}

test('before adoption, the metrics that a full sensor no longer sends give way, also after a restart', () => {
  const { decoder, write, listed } = openFullSensor();
  assert.deepEqual(openDecoder({}, decoder.snapshot()).read('/write', DISK_LINE), ['disk_free_sda1=5']);
  assert.deepEqual(write(`${DISK_LINE}\ncpu,cpu=cpu0,host=big time_0=1`), []);
  assert.deepEqual(listed(), ['cpu_time_0_cpu0', 'disk_free_sda1']);
});

test('a full sensor that sends each series on its own keeps the metrics that it still sends', () => {
  const { write, listed } = openFullSensor();
  const before = listed();
  for (const line of [...CPU_LINES, DISK_LINE, ...CPU_LINES]) write(line);
  assert.match(write(DISK_LINE).join(), /at most 64 metrics\. Send only/);
  assert.deepEqual(listed(), before);
});

test('an adopted device keeps its 64 metrics, and its sensor starts afresh after an erasure', () => {
  const { decoder, inventory, write, listed } = openFullSensor({ adopted: ['big'], storedMetrics: { big: {} } });
  assert.match(write(DISK_LINE).join(), /erase the device/);
  decoder.configure({});
  inventory.forgetRemovedMetrics(() => true);
  assert.deepEqual(listed(), []);
  decoder.configure({ adopted: ['big'], storedMetrics: { big: {} } });
  assert.deepEqual(write(DISK_LINE), []);
});

test('a sensor also starts afresh if the gateway has missed the time between its erasure and its new adoption', () => {
  const { decoder, write } = openFullSensor({ adopted: ['big'], storedMetrics: { big: {} } });
  decoder.configure({ adopted: ['big'], storedMetrics: { big: { cpu_time_0_cpu0: null } } });
  assert.equal(write(DISK_LINE).length, 1);
  decoder.configure({ adopted: ['big'], storedMetrics: { big: {} } });
  assert.deepEqual(write(DISK_LINE), []);
});

test('Telegraf: percentages and the temperatures of chips have a unit, unless they are stored without one', () => {
  const lines = [
    'mem,host=pi used_percent=40',
    'cpu,cpu=cpu0,host=pi usage_idle=90',
    'docker_container_cpu,host=pi usage_percent=380',
    'sensors,chip=k10,feature=t1,host=pi temp_input=29,temp_max=65261',
  ];
  assert.deepEqual(readLines(...lines), [
    'pi mem_used_percent=40 %',
    'pi cpu_usage_idle_cpu0=90 %',
    'pi docker_container_cpu_usage_percent=380 %',
    'pi sensors_temp_input_k10_t1=29 Cel',
    'pi sensors_temp_max_k10_t1=65261',
  ]);
  const { read } = openDecoder({ adopted: ['pi'], storedMetrics: { pi: { mem_used_percent: null } } });
  assert.deepEqual(read('/write', lines[0]), ['mem_used_percent=40']);
});

test('Home Assistant: the friendly name is offered, from a field or a tag', () => {
  const { decoder, send } = openDecoder();
  send('/write', '°F,domain=sensor,entity_id=a value=50,friendly_name_str="Hen house"');
  send('/write', '°F,domain=sensor,entity_id=b,friendly_name=Attic value=50');
  assert.deepEqual([decoder.device('a')?.name, decoder.device('b')?.name], ['Hen house', 'Attic']);
});

test("Home Assistant: the manual's mapping reads a state from MQTT Statestream", () => {
  const manual = readFileSync('docs/home-assistant.md', 'utf8');
  const [, example = ''] = /Statestream[^]*?```json\n([^`]+)```/.exec(manual) ?? [];
  const { decoder, read } = openDecoder({ mappings: JSON.parse(example) as DecoderSettings['mappings'] });
  const topic = 'homeassistant/sensor/coop_temperature/state';
  assert.ok(decoder.subscriptions().includes(topic));
  assert.deepEqual(read(topic, '50.0'), ['temperature=10 Cel']);
  assert.deepEqual(read(topic, 'unavailable'), ['!no_value']);
});
