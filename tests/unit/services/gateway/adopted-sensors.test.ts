import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { z } from 'zod';
import { adoptSensorSchema } from '../../../../contracts/operations/gateways.ts';
import { misreadingsSchema, type SyncedAdoption } from '../../../../contracts/protocol/gateway.ts';
import { Inventory } from '../../../../services/gateway/control/inventory.ts';
import type { DecoderSettings } from '../../../../services/gateway/sources/decoder.ts';
import { createMessageDecoder } from '../../../../services/gateway/sources/message-decoder.ts';
import type { Release } from '../../../../testbed/releases/releases.ts';
import { fixturePath } from '../../../support/compat/fixtures.ts';
import { parseLines } from '../../../support/gateway-decode-output.ts';

const readRecording = (name: string, release: Release = '0.6.0'): string =>
  readFileSync(fixturePath(release, `gateway/${name}`), 'utf8');

const messageSchema = z.object({
  at: z.number(),
  topic: z.string().optional(),
  path: z.string().optional(),
  payload: z.string(),
  /** The device, metric, unit and value of each reading that the release gave. */
  read: z.array(z.tuple([z.string(), z.string(), z.string().nullable(), z.union([z.number(), z.boolean()])])),
});
const MESSAGES = parseLines(messageSchema, readRecording('messages.jsonl'));
const SNAPSHOT: unknown = JSON.parse(readRecording('sensors.json'));
const RECORDED = MESSAGES.flatMap(({ read }) => read);
/** Their messages state °F or K for a metric in °C. Only the data folder tells that 0.6.0 has ignored that. */
const CONVERTED = new Set(['vat temperature', 'shed temperature_F', 'home temperature', 'kiln temperature_K']);
const HEARD = z.object({ devices: z.array(z.object({ id: z.string() })) }).parse(SNAPSHOT).devices;

function recordedAdoptions(recorded = RECORDED): SyncedAdoption[] {
  return [...new Set(recorded.map(([sensor]) => sensor))].map((sensor) => {
    const own = recorded.filter(([device]) => device === sensor);
    const metrics = Object.fromEntries(own.map(([, metric, unit]) => [metric, unit]));
    return { sensor, device: sensor, model: null, fields: null, key_id: null, metrics };
  });
}

const toSettings = (adoptions: readonly SyncedAdoption[]): DecoderSettings => ({
  adopted: adoptions.map(({ sensor }) => sensor),
  fields: Object.fromEntries(adoptions.map(({ sensor, fields }) => [sensor, fields ?? {}])),
  storedMetrics: Object.fromEntries(adoptions.flatMap(({ sensor, metrics }) => (metrics ? [[sensor, metrics]] : []))),
});

function openGateway(adoptions: readonly SyncedAdoption[], snapshot?: unknown) {
  const decoder = createMessageDecoder(toSettings(adoptions), snapshot);
  const inventory = new Inventory(decoder);
  let round = 0;
  /** Each round is ten minutes later. */
  const replay = (change = (payload: string) => payload) => {
    const laterS = 600 * round++;
    return MESSAGES.map(({ at, payload, ...message }) => {
      const dated = payload
        .replaceAll(/\b1(?:79999|80000)\d{4}\b/g, (time) => String(Number(time) + laterS))
        .replaceAll('T08:00', `T08:${laterS / 600}0`);
      return decoder.decode({ ...message, at: at + laterS, payload: change(dated) }).readings;
    });
  };
  return { decoder, replay, misreadings: (now = adoptions) => inventory.misreadings(now, () => false, 0) };
}

/** Which of two series has the plain name must not depend on which comes first. */
const swapSeries = (payload: string) => payload.replace(/^(outside.*)\n(inside.*)$/, '$2\n$1');

function assertUnchanged({ decoder, replay }: ReturnType<typeof openGateway>, isFolderLost = false): void {
  const change = isFolderLost ? swapSeries : undefined;
  const series = new Set(RECORDED.map(([device, metric, unit]) => `${device} ${metric} ${unit}`));
  for (const [index, readings] of replay(change).entries()) {
    const { payload, read = [] } = MESSAGES[index] ?? {};
    for (const [device, metric, unit, value] of read) {
      const isFree = (isFolderLost && CONVERTED.has(`${device} ${metric}`)) || metric.endsWith('.ts');
      const same = readings.filter((each) => each.device === device && each.metric === metric && each.unit === unit);
      assert.ok(
        same.some((each) => isFree || each.value === value),
        `${metric} of ${payload}`,
      );
    }
    for (const { device, metric, unit } of readings.filter((each) => read.some(([id]) => id === each.device)))
      assert.ok(series.has(`${device} ${metric} ${unit}`), `new ${metric} of ${payload}`);
  }
  const idsOf = (devices: typeof HEARD) => devices.map(({ id }) => id).sort();
  assert.deepEqual(idsOf(decoder.devices()), idsOf(HEARD));
}

test('sensors that 0.6.0 adopted keep their ids, names and units, also with a platform of that release', () => {
  const gateway = openGateway(recordedAdoptions(), SNAPSHOT);
  assertUnchanged(gateway);
  const withoutMetrics = recordedAdoptions().map((each) => ({ ...each, metrics: undefined }));
  assertUnchanged(openGateway(withoutMetrics, SNAPSHOT));
  assertUnchanged(openGateway(withoutMetrics, JSON.parse(JSON.stringify(gateway.decoder.snapshot()))));
});

test('sensors that 0.7.0 adopted keep their ids, names, units and values', () => {
  const recorded = parseLines(messageSchema, readRecording('messages.jsonl', '0.7.0')).flatMap(({ read }) => read);
  const gateway = openGateway(recordedAdoptions(recorded), JSON.parse(readRecording('sensors.json', '0.7.0')));
  const replayed = gateway.replay().flat();
  const given = new Set(replayed.map(({ device, metric, unit, value }) => [device, metric, unit, value].join()));
  assert.deepEqual(
    recorded.filter((reading) => !given.has(reading.join())),
    [],
  );
});

test('sensors of 0.6.0 keep them without the data folder, even if they are heard before their adoption is known', () => {
  assertUnchanged(openGateway(recordedAdoptions()), true);
  const gateway = openGateway([]);
  gateway.replay(swapSeries);
  gateway.decoder.configure(toSettings(recordedAdoptions()));
  assertUnchanged(gateway, true);
});

test('sensors that 0.6.0 only heard get the new names, and keep them once they are adopted', () => {
  const namesOf = (gateway: ReturnType<typeof openGateway>) =>
    new Set(gateway.replay().flatMap((readings) => readings.map(({ device, metric }) => `${device} ${metric}`)));
  const fresh = openGateway([]);
  const expected = namesOf(fresh);
  assert.deepEqual(namesOf(openGateway([], SNAPSHOT)), expected);
  const adoptions = fresh.decoder.devices().map(({ id, metrics: heard }) => {
    const metrics = Object.fromEntries(heard.map(({ name, unit }) => [name, unit]));
    return { sensor: id, device: id, model: null, fields: null, key_id: null, metrics };
  });
  assert.deepEqual(namesOf(openGateway(adoptions)), expected);
});

test('each misreading is reported with a correction, which gives the right readings and ends the report', () => {
  let adoptions = recordedAdoptions();
  const { decoder, replay, misreadings } = openGateway(adoptions, SNAPSHOT);
  replay();
  assert.deepEqual(
    misreadings().flatMap(({ device, kind }) => (device === 'shed' ? kind : [])),
    ['name'],
  );
  // Health shows the first, and a person corrects one at a time.
  for (let step = 0; step < RECORDED.length; step += 1) {
    const [first] = misreadingsSchema.parse(misreadings(adoptions));
    if (first === undefined) break;
    const { kind, device, metric, detail, fields } = first;
    if (kind === 'sensor') adoptions.push({ sensor: detail, device: detail, model: null, fields: null, key_id: null });
    adoptions = adoptions.map((each) => {
      if (each.device !== device) return each;
      if (kind === 'unit' && fields === undefined) return { ...each, metrics: { ...each.metrics, [metric]: detail } };
      return { ...each, fields: adoptSensorSchema.parse({ sensor: device, fields }).fields ?? each.fields };
    });
    decoder.configure(toSettings(adoptions));
  }
  const readings = replay().flatMap((all) =>
    all.map((each) => `${each.device} ${each.metric}=${each.value} ${each.unit}`),
  );
  const expected = [
    ...['hall temperature=1 Cel', 'hall target_temperature=20 Cel', 'den temperature=20 Cel', 'lab humidity=35 %RH'],
    ...['lock battery_low=0 null', 'sump_leak water_leak=1 null', 'class_air co2=0.0009 /', 'tank level=0.8 m'],
    ...['box temperature_28bb=4.1 Cel', 'log temperature=14 Cel', 'Freezer2 temperature=-19 Cel', 'ds temp=12.5 Cel'],
    ...['home temperature=10 Cel', 'tasmota1 temperature=21 Cel', 'vaccines temperature=4 Cel', 'kiln level_cm=0.8 m'],
  ];
  assert.deepEqual(
    expected.filter((reading) => !readings.includes(reading)),
    [],
  );
  assert.deepEqual(misreadings(adoptions), []);
});
