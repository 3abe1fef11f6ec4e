import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { DecoderSettings, SourceMessage } from '../../../services/gateway/sources/decoder.ts';
import { createMessageDecoder } from '../../../services/gateway/sources/message-decoder.ts';
import { assertEachFieldOnce } from '../field-coverage.ts';
import { createFuzzTarget } from '../fuzz-target.ts';

const AT = 1_800_000_000;
const EUI = '0200000000000001';
const NAMES = [
  ...['temperature', 'temperature_C', 'temperature_F', 'temp', 'Temperature', 'humidity', 'level', 'water_leak'],
  ...['value', 'status', 'unit', 'temp_unit', 'level_unit', 'TempUnit', 'time', 'ts', 'id', 'Id', 'device'],
  ...['tC', 'alarm', 'air', 'location', 'Switch1', 'ZbReceived', 'unit_of_measurement_str', 'device_class_str'],
];
const SCALARS = [
  0,
  1,
  21.5,
  -127,
  85,
  AT,
  AT - 1e6,
  AT * 1e6,
  true,
  false,
  null,
  '',
  'F',
  'cm',
  'V',
  'ok',
  'fault',
  '7',
];
const MAPPED = { level: ['depth', 'cm'], status: ['temperature', 'on=ok,off=fault'] } as const;
const SETTINGS: DecoderSettings = {
  defaultFields: MAPPED,
  mappings: [{ topic: 'tank', timeField: 'ts', fields: MAPPED }],
  fields: { mapped: { ...MAPPED, 'm/level': ['level', 'm'] } },
};
const ANNOUNCEMENT = {
  dev: { ids: 'node' },
  stat_t: 'node',
  cmps: {
    level: { p: 'sensor', val_tpl: '{{ value_json.level }}', unit_of_meas: 'cm' },
    twin: { p: 'sensor', val_tpl: '{{ value_json.level }}' },
    leak: { p: 'binary_sensor', val_tpl: '{{ value_json.status }}', dev_cla: 'moisture' },
  },
};

const name = fc.constantFrom(...NAMES);
const scalar = fc.constantFrom(...SCALARS);
const objectOf = (value: fc.Arbitrary<unknown>) => fc.dictionary(name, value, { maxKeys: 5, noNullPrototype: true });
const nested = fc.oneof(
  { weight: 4, arbitrary: scalar },
  objectOf(scalar),
  fc.array(objectOf(scalar), { maxLength: 3 }),
);

const SERIES = [
  'Acme-TH,id=7',
  'm,device=a',
  'm,device=mapped',
  'temperature,host=b,unit=F',
  '°F,domain=sensor,entity_id=c',
];
const token = fc.oneof(
  scalar.map((value) => (typeof value === 'string' ? `"${value}"` : String(value))),
  fc.constantFrom('nan', '7i', '"a, b=c"'),
);
const line = fc
  .tuple(
    fc.constantFrom(...SERIES),
    fc.dictionary(name, token, { minKeys: 1, maxKeys: 4 }),
    fc.constantFrom('', ` ${AT}000000000`, ` ${AT}`, ' noon'),
  )
  .map(
    ([series, fields, time]) =>
      `${series} ${Object.entries(fields)
        .map((field) => field.join('='))
        .join()}${time}`,
  );

function messagesOf(
  body: object,
  lines: readonly string[],
): (readonly [source: string, address: string, body: unknown])[] {
  const uplink = { f_port: 1, frm_payload: 'AQ==', decoded_payload: body, normalized_payload: [body] };
  const params = { ts: AT, 'temperature:0': body, 'flood:0': body, sys: body };
  return [
    ['flat-json', 'sensors/plain', body],
    ['flat-json', 'sensors/mapped', body],
    ['json', 'tank', body],
    ['home-assistant', 'node', body],
    ['tasmota', 'tele/a/SENSOR', body],
    ['shelly', 'a/events/rpc', { src: 'shelly', method: 'NotifyStatus', params }],
    ['rtl_433', 'rtl_433/a/events', { ...body, model: 'X' }],
    ['things-stack', '/', { end_device_ids: { dev_eui: EUI }, uplink_message: uplink }],
    ['chirpstack', '/?event=up', { deviceInfo: { devEui: EUI }, fPort: 1, data: 'AQ==', object: body }],
    ['line-protocol', '/write', lines.join('\n')],
  ];
}

const rounds = fc.array(fc.tuple(objectOf(nested), fc.array(line, { minLength: 1, maxLength: 4 }), fc.boolean()), {
  minLength: 1,
  maxLength: 2,
});

export const sensorFieldsTarget = createFuzzTarget('sensor-fields', rounds, (input) => {
  const decoder = createMessageDecoder(SETTINGS);
  decoder.decode({ at: AT, topic: 'homeassistant/device/node/config', payload: JSON.stringify(ANNOUNCEMENT) });
  for (const [index, [body, lines, retained]] of input.entries()) {
    for (const [source, address, content] of messagesOf(body, lines)) {
      const payload = typeof content === 'string' ? content : JSON.stringify(content);
      const place: Partial<SourceMessage> = address.startsWith('/') ? { path: address } : { topic: address, retained };
      const result = decoder.decode({ ...place, at: AT + index, payload });
      assert.equal(result.source, source, result.dropped[0]?.message);
      assertEachFieldOnce(payload, result);
    }
  }
});
