import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

test('flat JSON: names suggest units, unless the ending is ambiguous', () => {
  const { read, send, decoder } = openDecoder();
  assert.ok(decoder.subscriptions().includes('sensors/+'));
  assert.deepEqual(
    read('sensors/a', { id: 7, Temperature: 21.5, door: 'open', voltage_C: 230, bytes_in: 1, v: '1.2.3' }),
    [...['temperature=21.5 Cel', 'door=true', 'voltage_C=230', 'bytes_in=1', '!unmapped']],
  );
  assert.deepEqual(read('/sensors/a', { temperature_f: 50, pressure_hPa: 1000, humidity: null }), [
    ...['temperature=10 Cel', 'pressure=100000 Pa', '!no_value'],
  ]);
  assert.deepEqual(send('/sensors/cold%20room?x=1', { a: 1 }).devices, ['cold-room']);
  assert.deepEqual(read('sensors/a', { smoke: true, level: 1 }, { retained: true }), ['smoke=true', '!retained']);
});

test('flat JSON: a time field dates the values, and an uptime does not', () => {
  const { send, read } = openDecoder();
  assert.equal(send('sensors/a', { a: 1, ts: (START_S - 60) * 1000 }).readings[0]?.time, START_S - 60);
  assert.deepEqual(read('sensors/a', { a: 2, timestamp: 123_456 }), ['a=2', '!no_time']);
});

test('mappings, announcements and other formats win over plain senders', () => {
  const fields = { t: ['level', 'm'] } as const;
  const { read, announce } = openDecoder({
    mappings: ['sensors/tank', '/write'].map((topic) => ({ topic, fields })),
  });
  announce('depth', { stat_t: 'sensors/well', val_tpl: '{{ value_json.t }}' });
  assert.deepEqual(read('sensors/tank', { t: 1 }), ['level=1 m']);
  assert.deepEqual(read('/write', { t: 1 }), ['level=1 m']);
  assert.deepEqual(read('sensors/well', { t: 1 }), ['depth=1']);
});

test('flat JSON: a model does not make a sender an rtl_433 sensor, and a real one can still use the path', () => {
  const { send, decoder } = openDecoder();
  const devicesOf = (path: string, body: object) => send(path, body).devices;
  const plain = { model: 'TH2', temperature: 19, time: new Date(START_S * 1000).toISOString() };
  const event = { time: '2027-01-15 08:00:00', model: 'Nexus', id: 7, temperature_C: 4 };
  assert.deepEqual(devicesOf('/sensors/mist', plain), ['mist']);
  assert.deepEqual(devicesOf('/sensors/mist/temp', plain), []);
  assert.deepEqual(devicesOf('/elsewhere', plain), ['TH2']);
  assert.deepEqual(devicesOf('/sensors/mist', plain), ['mist']);
  assert.deepEqual(devicesOf('/sensors/radio', event), ['Nexus-7']);
  decoder.configure({ adopted: ['mist', 'Nexus-7'] });
  assert.deepEqual(devicesOf('/sensors/mist', { ...plain, id: 1 }), ['mist']);
  assert.deepEqual(devicesOf('/sensors/radio', { ...event, time: undefined }), ['Nexus-7']);
});

test('flat JSON: a number with a comma gets one reason', () => {
  assert.equal(openDecoder().read('/sensors/mist', { temperature: '11,5' }).length, 1);
});

test('a mapping at adoption corrects a suggested unit, and takes the name from another series', () => {
  const { read, decoder } = openDecoder();
  const lines = 'outside,device=b temperature=5\ninside,device=b temperature=50';
  read('sensors/a', { temperature: 50 });
  assert.deepEqual(read('/write', lines), ['temperature=5 Cel', 'temperature_inside=50 Cel']);
  const offered = decoder.devices().flatMap(({ unmapped }) => unmapped.map(({ field }) => field));
  assert.deepEqual(offered, ['temperature', 'outside/temperature', 'inside/temperature']);
  const target = ['temperature', 'degF'] as const;
  decoder.configure({ fields: { a: { temperature: target }, b: { 'inside/temperature': target } } });
  assert.deepEqual(read('sensors/a', { temperature: 50 }), ['temperature=10 Cel']);
  assert.deepEqual(read('/write', lines), ['temperature_outside=5 Cel', 'temperature=10 Cel']);
});

test('lines: tags keep series apart, under names that survive a restart', () => {
  const { read, decoder } = openDecoder();
  const lines = [
    'tank,device=a,host=pi level=80i,full=f',
    'temperature,device=a,sensor=x value=21',
    'temperature,device=a,room=x value=22',
    '°F,domain=sensor,entity_id=attic value=50,device_class_str="temperature",friendly_name_str="Attic"',
  ];
  const readings = read('/api/v2/write', lines.join('\r\n'));
  assert.match(
    readings.join(),
    /^tank_level_pi=80,tank_full_pi=false,temperature_x=21 Cel,temperature_x_\w+=22 Cel,temperature=10 Cel$/,
  );
  const restarted = openDecoder({}, JSON.parse(JSON.stringify(decoder.snapshot())));
  assert.deepEqual(restarted.read('/write', lines.toReversed().join('\n')).sort(), readings.sort());
});

test('lines: each bad one is named, and the others are kept', () => {
  const lines = [
    '# A comment',
    'm,device=a note="two\nlines",a=1',
    'm,device=a note="unclosed',
    'm,device=a b=2,note="whole"',
    'm c=3',
    'm,device=a d=4,5',
    `m,device=a e=5 ${START_S}`,
    'm,device=a \xB0C=6',
    'm,device=a g=7',
  ];
  const { readings, dropped } = openDecoder().send('/write', Buffer.from(lines.join('\n'), 'latin1'));
  assert.deepEqual(
    readings.map(({ value }) => value),
    [1, 2, 7],
  );
  assert.match(
    dropped.map(({ message }) => message).join('\n'),
    /^Line 4: .*closing quote.*\nLine 6: .*device.*\nLine 7: .*decimal point.*\nLine 8: .*precision.*\nLine 9: .*UTF-8/,
  );
});

test('lines: a batch of one unchanging series is kept whole and in order, and so is the next', () => {
  const { send } = openDecoder();
  const times = Array.from({ length: 1100 }, (_, index) => START_S - 2000 + index);
  for (const batch of [times, [START_S], [START_S + 1]]) {
    const lines = batch.toReversed().map((time) => `m,host=a v=1 ${time}`);
    const { readings, dropped } = send('/write?precision=s', lines.join('\n'));
    assert.deepEqual([readings.map(({ time }) => time), dropped], [batch, []]);
  }
});
