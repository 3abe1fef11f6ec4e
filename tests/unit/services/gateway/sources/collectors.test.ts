import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

const EVENT = { model: 'Acme-TH', id: 7, channel: 1, mic: 'CRC' };
const SERIES = 'Acme-TH,id=7,channel=1,mic=CRC';

test('rtl_433: a line gives the device, readings and outcomes that its event gives over MQTT', () => {
  const settings = { fields: { 'Acme-TH-1-7': { event: ['water_leak', 'on=Water Leak,off=Dry'] } } } as const;
  const values = { battery_ok: 1, temperature_F: 74.7, event: 'Water Leak', button: 0, code: 'a7', rssi: -3.5 };
  const fields = 'battery_ok=1,temperature_F=74.700001,event="Water Leak",button=0,code="a7",rssi=-3.500000';
  const summarize = (address: string, body: unknown) => {
    const { send, decoder } = openDecoder(settings);
    const { readings, dropped, fields: outcomes = [] } = send(address, body);
    return { readings, dropped, outcomes: outcomes.filter(({ field }) => field in values), devices: decoder.devices() };
  };
  const overMqtt = summarize('rtl_433/pi/events', { ...EVENT, ...values });
  assert.equal(overMqtt.readings.length, 3);
  assert.deepEqual(summarize('/write', `${SERIES} ${fields}`), overMqtt);
});

test("rtl_433: lines get their arrival time, and a radio's repeats are stored once", () => {
  const { send, read } = openDecoder();
  const line = (celsius: number, timeS = START_S + 9 * 3600) => `${SERIES} temperature_C=${celsius} ${timeS}000000000`;
  const { readings, devices } = send('/write', [line(4), line(4), line(5)].join('\n'), { at: START_S });
  assert.deepEqual(
    readings.map(({ value, time }) => [value, Math.floor(time)]),
    [4, 5].map((value) => [value, START_S]),
  );
  assert.deepEqual(devices, ['Acme-TH-1-7']);
  assert.deepEqual(read('/write', line(5), { at: START_S + 1 }), ['!repeat']);
  assert.deepEqual(read('rtl_433/pi/events', { ...EVENT, temperature_C: 5 }, { at: START_S + 1 }), ['!repeat']);
  assert.deepEqual(read('/write', line(5, 60)), ['temperature=5 Cel']);
});

test("rtl_433: other senders' lines are not taken for its events, and tyres are ignored", () => {
  const { send, read } = openDecoder();
  assert.deepEqual(send('/write', `${SERIES},host=pi temperature_C=4\n${SERIES} temperature_C=4`).devices.toSorted(), [
    'Acme-TH-1-7',
    'pi',
  ]);
  for (const series of ['climate,id=7', 'Climate', 'Acme-TH,id=7,room=a'])
    assert.match(send('/write', `${series} temperature_C=4`).dropped[0]?.message ?? '', /Add the tag device/);
  assert.deepEqual(read('/write', 'Toyota,type=TPMS,id=f1a2 temperature_C=4'), ['!not_a_reading']);
});

function valueList(identifier: string, values: Readonly<Record<string, number | null>>) {
  const [plugin, plugin_instance, type, type_instance] = identifier.split('/');
  const sources = { values: Object.values(values), dsnames: Object.keys(values) };
  return { ...sources, time: START_S + 0.25, host: 'pi', plugin, plugin_instance, type, type_instance };
}

test('collectd: each value is a metric of its host, and a bad entry costs only itself', () => {
  const { read, send } = openDecoder();
  const lists = [
    valueList('load//load/', { shortterm: 1, midterm: null }),
    valueList('memory//memory/used', { value: 2 }),
    valueList('interface/eth0/if_octets/', { rx: 3 }),
    { ...valueList('df/root/df_complex/free', { value: 9 }), values: [9, 9] },
    valueList('thermal/thermal_zone0/temperature/', { value: 4 }),
  ];
  assert.deepEqual(read('/sensors/collectd', lists), [
    ...['load_shortterm=1', 'memory_used=2', 'interface_if_octets_rx_eth0=3', 'temperature_thermal_zone0=4 Cel'],
    ...['!malformed', '!no_value'],
  ]);
  const [reading] = send('/sensors/collectd', [valueList('users//users/', { value: 1 })]).readings;
  assert.deepEqual([reading?.device, reading?.time], ['pi', START_S + 0.25]);
});

test('a batch of several slices keeps each value of each device, in the order of time', () => {
  const times = Array.from({ length: 1500 }, (_, index) => START_S - 2000 + index);
  const lines = times.toReversed().flatMap((time) => ['a', 'b'].map((host) => `m,host=${host} v=1,w=2 ${time}`));
  const { readings, dropped, devices } = openDecoder().send('/write?precision=s', lines.join('\n'));
  const timesOf = (host: string) =>
    readings.filter(({ device, metric }) => device === host && metric === 'm_w').map(({ time }) => time);
  assert.deepEqual([timesOf('a'), timesOf('b'), dropped, devices], [times, times, [], ['a', 'b']]);
});
