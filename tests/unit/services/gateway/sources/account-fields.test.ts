import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adoptSensorSchema } from '../../../../../contracts/operations/gateways.ts';
import { gatewayInventorySchema } from '../../../../../contracts/protocol/gateway.ts';
import { Inventory } from '../../../../../services/gateway/control/inventory.ts';
import type { DecoderSettings } from '../../../../../services/gateway/sources/decoder.ts';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

/** A decoder whose results reach an inventory. Every sensor counts as adopted, and every metric as watched. */
function openGateway(settings?: DecoderSettings) {
  const { decoder, send: decode } = openDecoder(settings);
  const inventory = new Inventory(decoder);
  const send = (path: string, body: unknown) =>
    inventory.record({ path, payload: Buffer.alloc(0) }, START_S, decode(path, body));
  const losses = () => {
    const adopted = decoder.devices().map(({ id }) => ({ sensor: id, device: id, fields: null }));
    return inventory.droppedValues(adopted, () => true).map(({ metric, reason }) => `${metric}: ${reason}`);
  };
  return { send, inventory, losses, heard: () => gatewayInventorySchema.parse(inventory.report()).sensors[0] };
}

test('a unit that a plain sender states wins over the guess', () => {
  for (const [body, expected] of [
    [{ temperature: 50, temp_unit: 'F' }, '10 Cel'],
    [{ temp: 50, dewpoint: 41, humidity: 40, TempUnit: 'fahrenheit' }, '10 Cel,5 Cel,40 %RH'],
    [{ temperature: 50, humidity: 40, unit: '°F' }, '10 Cel,40 %RH'],
    [{ temperature: 50, units: 'imperial' }, '10 Cel'],
    [{ temperature: 283.15, unit: 'K' }, '10 Cel'],
    [{ tempF: 50 }, '10 Cel'],
    [{ temperature_C: 10, temp_unit: 'F' }, '10 Cel'],
    [{ temperature: { value: 50, unit: 'F' }, depth: { value: 50, unit: 'cm' } }, '10 Cel,0.5 m'],
    [{ level: 50, level_unit: 'cm', flow: 2, flowUnit: 'L/s' }, '0.5 m,2 l/s'],
    [{ level: 50, rssi: -60, unit: 'cm' }, '0.5 m,-60 null'],
    [{ humidity: 40, unit: '%' }, '40 %RH'],
    [{ humidity: 40, unit: 'F' }, '40 %RH'],
    [{ temperature: 4, unit: 'kitchen' }, '4 Cel'],
    [{ temperature: 4, unit: 'B' }, '4 Cel'],
    ['temperature,device=shed,unit=F value=50', '10 Cel'],
    ['room,device=shed temperature=50,temperature_unit="F"', '10 Cel'],
    ['state,domain=sensor,entity_id=a value=50,unit_of_measurement_str="°F",device_class_str="temperature"', '10 Cel'],
  ] as const) {
    const { readings } = openDecoder().send(typeof body === 'string' ? '/write' : '/sensors/a', body);
    assert.equal(readings.map(({ value, unit }) => `${value} ${unit}`).join(), expected, JSON.stringify(body));
  }
});

test('a stated unit that does not fit loses only its value', () => {
  const { read } = openDecoder();
  assert.deepEqual(read('/sensors/a', { temperature: 3.3, temp_unit: 'V', door: true }), ['door=true', '!unit']);
  assert.deepEqual(read('/sensors/a', { temperature: 20, temperature_unit: 'Reaumur' }), ['!unit']);
});

test('an unknown unit of an unknown quantity gets a warning', () => {
  assert.deepEqual(openDecoder().read('/sensors/a', { level: 3, level_unit: 'cm.' }), ['level=3', '!unit_unused']);
});

test('a mapping wins over the message, with a warning if they differ', () => {
  const fields = { t: ['temperature', 'Cel'] } as const;
  const { read } = openDecoder({ fields: { a: fields }, mappings: [{ topic: 'tank', fields }] });
  for (const address of ['/sensors/a', 'tank']) {
    assert.deepEqual(read(address, { t: 50, t_unit: '°F' }), ['temperature=50 Cel', '!unit_unused']);
    assert.deepEqual(read(address, { t: 51, t_unit: '°C' }), ['temperature=51 Cel']);
  }
});

test('a mapping is told to write Fahrenheit as degF', () => {
  const check = (unit: string) => adoptSensorSchema.safeParse({ sensor: 's', fields: { t: ['temperature', unit] } });
  for (const unit of ['F', '°F', 'fahrenheit']) assert.match(check(unit).error?.issues[0]?.message ?? '', /write degF/);
  assert.ok(check('degF').success);
});

test("a guessed unit enables the check for a probe's error codes", () => {
  const { read } = openDecoder();
  assert.deepEqual(
    [12.5, -127].flatMap((temp) => read('/sensors/a', { temp })),
    ['temp=12.5 Cel', '!probe_error'],
  );
});

test('a heard sensor says where each unit comes from, and which fields are not understood', () => {
  const { send, heard } = openGateway({ fields: { a: { d: ['depth', 'cm'] } } });
  send('/sensors/a', { d: 1, temp: 4, pressure_hPa: 1000, count: 1, state: 'defrost', humidity: 'err' });
  assert.deepEqual(
    heard()?.values.map(({ field, unit_source: source }) => `${field} ${source}`),
    ['d mapping', 'temp guess', 'pressure_hPa message', 'count undefined'],
  );
  const unread = () => heard()?.not_understood?.map(({ field, value, code }) => `${field}=${value} ${code}`);
  assert.deepEqual(unread(), ['state=defrost free_text', 'humidity=err text']);
  send('/sensors/a', { humidity: 40 });
  assert.deepEqual(unread(), ['state=defrost free_text']);
});

test('a bad value in a line costs only its field', () => {
  const { read } = openDecoder();
  const line = 'room,device=cellar temperature=20,humidity=nan,water_leak=true';
  assert.deepEqual(read('/write', line), ['temperature=20 Cel', 'water_leak=true', '!malformed']);
});

test('a lost value is reported under its metric with its cause, until the next one is stored', () => {
  const line = (fields: string) => `room,device=a ${fields}`;
  for (const [path, good, bad, cause] of [
    ['/write', line('humidity=40'), line('door=t,humidity=nan'), /^humidity: Line 1: "humidity" is "nan"/],
    ['/write', line('humidity=40'), line('humidity=40,5'), /^humidity: Line 1: .*decimal point/],
    ['/write', line('humidity=40'), line(`humidity=41 ${START_S}`), /^humidity: Line 1: .*"precision"/],
    ['/write', line('humidity=40'), `${line('humidity=41')}\n${line('humidity=""')}`, /^humidity: .*has no value/],
    ['/write', line('status="ok"'), line('status="fault"'), /^room_status: room_status is "fault"/],
    ['/sensors/a', { status: 'ok' }, { status: 'fault', fw: 'v1' }, /^status: status is "fault"/],
    ['/sensors/a', { temp: 4 }, { temp: 4, unit: 'V' }, /^temp: The unit "V" does not fit/],
    ['/sensors/a', { temp: 4 }, '{"temp": 4,5}', /^temp: The payload is not a JSON object/],
    ['/sensors/a', { temp_C: 4 }, { temp_C: 4, temp_F: 90 }, /^temp: "temp_C" and "temp_F" both give temp/],
  ] as const) {
    const { send, losses } = openGateway();
    send(path, good);
    send(path, bad);
    assert.match(losses().join('\n'), cause);
    assert.equal(losses().length, 1, String(cause));
    send(path, good);
    assert.deepEqual(losses(), [], String(cause));
  }
});

test('one measurement in two units is stored once', () => {
  assert.deepEqual(openDecoder().read('/sensors/a', { temperature_C: 21.5, temperature_F: 71 }), [
    'temperature=21.5 Cel',
  ]);
});

test('values of one field and time are all kept, in order, and a batch that is sent again adds none', () => {
  const { send } = openDecoder();
  const microsecondsOf = (path: string, lines: readonly string[], from: number) =>
    send(path, lines.join('\n')).readings.map(({ value, time }) => [value, Math.round((time - from) * 1e6)]);
  const leaks = [false, true].map((state) => `room,device=sink water_leak=${state} ${START_S}`);
  assert.deepEqual(microsecondsOf('/write?precision=s', leaks, START_S), [
    [false, 0],
    [true, 1],
  ]);
  assert.deepEqual(microsecondsOf('/write?precision=s', leaks.slice(1), START_S), []);
  const undated = [5, 9, 5].map((value) => `room,device=fridge temperature=${value}`);
  assert.deepEqual(microsecondsOf('/write', undated, START_S + 30), [
    [5, 0],
    [9, 1],
    [5, 2],
  ]);
  const dated = undated.map((line) => `${line} ${START_S + 35}`);
  assert.equal(microsecondsOf('/write?precision=s', dated, START_S).length, 3);
  assert.deepEqual(microsecondsOf('/write?precision=s', dated, START_S), []);
});

test('a time field may be in s, ms, µs or ns', () => {
  for (const perSecond of [1, 1e3, 1e6, 1e9]) {
    const ts = (START_S - 60) * perSecond;
    for (const given of [ts, BigInt(ts).toString()])
      assert.equal(openDecoder().send('sensors/a', { a: 1, ts: given }).readings[0]?.time, START_S - 60);
  }
});

test("an uptime never dates a value, even while it passes through today's Unix time", () => {
  const { read } = openDecoder({ mappings: [{ topic: 'tank', timeField: 'ts', fields: { a: ['a'] } }] });
  const bootS = START_S - START_S / 1000;
  for (const topic of ['sensors/esp', 'tank']) {
    for (const at of [bootS + 999_990, bootS + 1_000_010, START_S - 20_000, START_S - 1, START_S + 20_000])
      assert.deepEqual(read(topic, { a: 1, ts: (at - bootS) * 1000 }, { at }), ['a=1', '!no_time']);
    const at = START_S + 30_000;
    assert.deepEqual(read(topic, { a: 2, ts: at }, { at }), ['a=2']);
    assert.deepEqual(read(topic, { a: 3, ts: at - 8 * 86_400 }), ['!too_old']);
  }
});

test('fields and reasons beyond the limits are counted', () => {
  const { send } = openDecoder();
  const wide = Object.fromEntries(Array.from({ length: 600 }, (_, index) => [`f${index}`, 1]));
  const { fields = [], dropped, losses } = send('/sensors/a', wide);
  assert.deepEqual([fields.length, losses?.length, dropped.length], [513, 449, 64]);
  assert.match(fields.at(-1)?.reason ?? '', /has 600 fields. Only the first 512/);
  assert.equal(dropped.at(-1)?.message, '386 further reasons are not listed.');
  const repeats = Array.from({ length: 100 }, () => 'm,device=b v=1');
  assert.ok(send('/write', [...repeats, 'm,device=b v="err"'].join('\n')).dropped.some(({ code }) => code === 'text'));
});

test('a dated list of a whole day is read to its end', () => {
  const { send } = openDecoder();
  const minutes = Array.from({ length: 1440 }, (_, minute) => minute);
  const log = minutes.map((minute) => ({ ts: START_S - 86_400 + 60 * minute, level: minute, humidity: 50 }));
  const { readings, dropped } = send('/sensors/a', { log });
  assert.deepEqual(dropped, []);
  assert.deepEqual(
    readings.filter(({ metric }) => metric === 'level').map(({ value }) => value),
    minutes,
  );
});

test('a mapping without a unit keeps the stated one, and a rename gets a guess', () => {
  const thermostat = 'climate.a,domain=climate,entity_id=a min_temp=45,max_temp=95,current_temperature=50';
  for (const [body, field, metric, expected] of [
    ['°F,domain=sensor,entity_id=a value=50', 'sensor/value', 'temperature', 'temperature=10 Cel'],
    [{ temp_f: 50 }, 'temp_f', 'temperature', 'temperature=10 Cel'],
    [{ temp_f: 50 }, 'temp_f', 'temp', 'temp=10 Cel'],
    [{ t: 4 }, 't', 'temperature', 'temperature=4 Cel'],
    [{ t: 'off' }, 't', 'temperature', '!text'],
    [{ temp: 4 }, 'temp', 'fridge', 'fridge=4 Cel'],
    [thermostat, 'climate/current_temperature', 'temp', 'temp=10 Cel'],
    [{ temp: 4 }, 'temp', 'temp', 'temp=4'],
    [{ moisture: 1 }, 'moisture', 'water_leak', 'water_leak=1'],
    [{ w: 'wet' }, 'w', 'moisture', 'moisture=true'],
  ] as const) {
    const { read } = openDecoder({ fields: { a: { [field]: [metric, null] } } });
    assert.equal(read(typeof body === 'string' ? '/write' : '/sensors/a', body)[0], expected, `${field}=${metric}`);
  }
});

test('a renamed metric that is stored without a unit stays so', () => {
  const fields = { t: ['temperature', null] } as const;
  const stored = { temperature: null };
  const { read } = openDecoder({
    fields: { a: fields },
    mappings: [{ topic: 'tank', fields }],
    storedMetrics: { a: stored, tank: stored },
  });
  for (const address of ['/sensors/a', 'tank'])
    assert.deepEqual(read(address, { t: 50, t_unit: '°F' }), ['temperature=50']);
});

test('the last values from before the adoption keep their units under new names', () => {
  const { send, inventory } = openGateway();
  send('/sensors/a', { temp_f: 50, h: 40 });
  inventory.remapLatestValues('a', { temp_f: ['temperature', null], h: ['humidity', null] });
  assert.deepEqual(
    inventory.latestValues('a').map(({ metric, value, unit }) => `${metric}=${value} ${unit}`),
    ['temperature=10 Cel', 'humidity=40 %RH'],
  );
});

test('a field with a mapped unit takes only numbers, unless it is stored without a unit', () => {
  const fields = { temperature: ['temperature', 'degF'], vcc: ['vcc', 'V'], ok: ['ok', '/'] } as const;
  const { read } = openDecoder({ fields: { a: fields }, storedMetrics: { a: { ok: null } } });
  for (const body of [{ temperature: false }, { temperature: 'off' }, { vcc: 'off' }])
    assert.deepEqual(read('/sensors/a', body), ['!text']);
  assert.deepEqual(read('/sensors/a', { ok: true }), ['ok=true']);
});

test('a value that ingest would reject for its unit is lost', () => {
  const storedMetrics = { a: { vcc: 'V', level: 'm', moisture: '%' } };
  const { read } = openDecoder({ fields: { a: { l: ['level', 'kg'] } }, storedMetrics });
  for (const body of [{ vcc: 3.3 }, { vcc: 'off' }, { l: 4 }, { moisture: true }])
    assert.deepEqual(read('/sensors/a', body), ['!unit']);
  assert.deepEqual(read('/sensors/a', { vcc: 3300, vcc_unit: 'mV' }), ['vcc=3.3 V']);
});

test('a field without a value is listed as not understood', () => {
  const { send, heard } = openGateway();
  send('/sensors/a', '{"temperature":nan,"level":null}');
  assert.deepEqual(
    heard()?.not_understood?.map(({ field, code }) => `${field} ${code}`),
    ['temperature no_value', 'level no_value'],
  );
  assert.notEqual(heard()?.last_seen, null);
});

test('a sensor of which nothing is stored is reported for as long as it sends', () => {
  const { send, inventory } = openGateway();
  const reasonsAfter = (seconds: number) =>
    inventory.discardedSensors([{ sensor: 'a', device: 'a' }], START_S + seconds).map(({ reason }) => reason);
  send('/sensors/a', '{"temperature":nan}');
  assert.deepEqual([reasonsAfter(10), reasonsAfter(100)], [['temperature has no value.'], []]);
  send('/sensors/a', '{"temperature":nan,"humidity":40}');
  assert.deepEqual(reasonsAfter(10), []);
});
