import assert from 'node:assert/strict';
import { conditionOf, initialDraft } from '../../../console/components/value/limit-draft.ts';
import { displayUnitOfProbe } from '../../../console/components/value/probe.ts';
import { formatInUnit } from '../../../console/format/measures.ts';
import { waitForProjection } from '../../../cli/stores/with-stores.ts';
import type { SavedLimit } from '../../../contracts/api/limits.ts';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import type { TileMetric } from '../../../contracts/api/overview.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { publish } from '../../../testbed/stack/gateway-site.ts';
import type { ApiClient } from '../../support/compat/api-client.ts';
import { eventually } from '../../support/eventually.ts';
import { addGateway } from '../../support/gateway-platform.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { startMosquitto } from '../../support/mosquitto.ts';
import type { TestPlatform } from '../../support/platform.ts';
import { reseed, seededRandom } from '../../support/seeded.ts';
import { sweep } from '../../support/sweeps.ts';

const SENSORS = 54;
const PREFERENCES = [null, 'degF', 'Cel'] as const;
const FORMATS = ['unit field', 'mapping', 'line protocol', 'discovery', 'signed'] as const;
const LEVELS = ['device', 'site', 'all'] as const;
const WAYS = ['api', 'form', 'command'] as const;

interface Unit {
  /** As limits spell it. */
  readonly name: string;
  readonly symbol: string;
  /** The unit's text in a sensor's message. */
  readonly spelling: string;
  readonly isSenml: boolean;
  /** From the quantity's first unit. The product's tables are not used, so that they are checked too. */
  readonly from: (value: number) => number;
}

const unit = (name: string, symbol: string, spelling: string, isSenml: boolean, factor: number, offset = 0): Unit => ({
  name,
  symbol,
  spelling,
  isSenml,
  from: (value) => value * factor + offset,
});

/** `usual`, `limit` and `step` are in the first unit. */
const QUANTITIES = [
  {
    usual: 4,
    limit: 8,
    step: 0.5,
    units: [unit('Cel', '°C', '°C', true, 1), unit('degF', '°F', '°F', false, 1.8, 32)],
  },
  {
    usual: 600,
    limit: 1000,
    step: 50,
    units: [unit('ppm', 'ppm', 'ppm', true, 1), unit('ppb', 'ppb', 'ppb', true, 1000)],
  },
  {
    usual: 1.9,
    limit: 10,
    step: 0.5,
    units: [
      unit('l/min', 'l/min', 'L/min', false, 1),
      unit('m3/h', 'm³/h', 'm³/h', false, 0.06),
      unit('gal/min', 'gal/min', 'gal/min', false, 1 / 3.785411784),
    ],
  },
  {
    usual: 1013,
    limit: 980,
    step: 4,
    units: [
      unit('hPa', 'hPa', 'hPa', true, 1),
      unit('inHg', 'inHg', 'inHg', false, 1 / 33.86389),
      unit('psi', 'psi', 'psi', false, 1 / 68.94757293168),
    ],
  },
  { usual: 400, limit: 2000, step: 100, units: [unit('W', 'W', 'W', true, 1), unit('kW', 'kW', 'kW', true, 0.001)] },
  {
    usual: 1400,
    limit: 900,
    step: 20,
    units: [unit('uS/cm', 'µS/cm', 'µS/cm', false, 1), unit('mS/cm', 'mS/cm', 'mS/cm', false, 0.001)],
  },
];

const pick = <T>(items: readonly T[]): T => items[Math.floor(seededRandom() * items.length)]!;
const round = (value: number): number => Number(value.toPrecision(4));

function drawSensor(index: number) {
  // Every other sensor is a thermometer, because only they follow the preference.
  const quantity = index % 2 === 0 ? QUANTITIES[0]! : pick(QUANTITIES.slice(1));
  const stated = pick(quantity.units);
  return {
    id: `sensor-${index}`,
    metric: `value_${index}`,
    quantity,
    stated,
    format: pick(FORMATS.filter((format) => format !== 'signed' || stated.isSenml)),
    chosen: seededRandom() < 0.3 ? pick(quantity.units) : undefined,
    preference: PREFERENCES[Math.floor((index * PREFERENCES.length) / SENSORS)],
    level: pick(LEVELS),
    way: pick(WAYS),
    /** The unit of a wide limit for all devices that is there before. */
    inherited: seededRandom() < 0.3 ? pick(quantity.units) : undefined,
    signer: new SignedDevice(`sensor-${index}`),
  };
}
type Value = TileMetric & { readonly value: number };
type Sensor = ReturnType<typeof drawSensor>;

function expectedUnitOf({ chosen, preference, quantity, stated }: Sensor): Unit {
  return chosen ?? quantity.units.find(({ name }) => name === preference) ?? stated;
}

/** Keeps each sensor that is the first with its format, its unit, its preference, or its way of getting a limit. */
function keepNewCases(sensors: readonly Sensor[]): readonly Sensor[] {
  const seen = new Set<string>();
  return sensors.filter((sensor) => {
    const { format, level, way, stated, preference, quantity, inherited } = sensor;
    const known = seen.size;
    seen.add(format).add(level).add(`sent in ${stated.name}`);
    seen.add(`${way}, inherited: ${inherited !== undefined}`);
    seen.add(`${way}, converted: ${expectedUnitOf(sensor) !== stated}`);
    if (quantity === QUANTITIES[0]) seen.add(`preferred: ${preference}`);
    return seen.size > known;
  });
}

const sideOf = ({ quantity }: Sensor) => (quantity.limit > quantity.usual ? 'above' : 'below');

export async function followUnits(platform: TestPlatform, admin: ApiClient): Promise<void> {
  reseed('units');
  const drawn = Array.from({ length: SENSORS }, (_, index) => drawSensor(index));
  const sensors = sweep({ sample: keepNewCases(drawn), whole: drawn });
  await using broker = await startMosquitto();
  await using phone = await new HookReceiver().start();
  await using program = await new HookReceiver().start();
  await using world = await addGateway(platform, 'shop', ['--mqtt', broker.url]);
  const { database, site, telltale, post } = world;
  await using changes = new AsyncDisposableStack();
  changes.defer(async () => assert.equal((await telltale('public-page', 'set', '--temperature-unit', '')).code, 0));
  const projected = async (): Promise<void> => {
    const { rows } = await database.query<{ version: string }>('SELECT version::text FROM registry_state');
    await waitForProjection(platform.stores.redisUrl, rows[0]!.version);
  };
  const channel = { kind: 'webhook', rate_per_minute: 10_000 };
  await admin.call('POST', '/channels', {
    ...channel,
    id: 'phone',
    name: 'Phone',
    preset: 'ntfy',
    url: `${phone.url}/t`,
  });
  await admin.call('POST', '/channels', { ...channel, id: 'program', name: 'Program', url: program.url });
  const route = { id: 'all', channels: ['phone', 'program'], every_channel: true, storm: { after: 1000, within_s: 1 } };
  await admin.call('POST', '/routes', route);
  changes.defer(() => admin.call('DELETE', '/routes/all'));
  await admin.call('PUT', '/sites/shop', { name: 'Shop' });

  /** @param value in the quantity's first unit */
  const report = async ({ id, metric, format, stated, signer }: Sensor, value: number): Promise<void> => {
    const sent = round(stated.from(value));
    if (format === 'signed') {
      const pack = signer.pack([{ n: metric, u: stated.name, v: sent, t: Date.now() / 1000 }]);
      assert.equal((await send(Number(new URL(platform.ingestUrl).port), pack)).status, 202);
    } else if (format === 'discovery') await publish(broker.url, [[`state/${id}`, String(sent)]]);
    else if (format === 'line protocol')
      await post('/write', `${metric},device=${id},unit=${stated.spelling} value=${sent}`);
    else {
      const unitField = format === 'unit field' && { [`${metric}_unit`]: stated.spelling };
      await post(`/sensors/${id}`, JSON.stringify({ [metric]: sent, ...unitField }));
    }
  };
  const signed = sensors.filter(({ format }) => format === 'signed');
  const heard = sensors.filter(({ format }) => format !== 'signed');
  await platform.register((registry) =>
    registry.registerDevices(signed.map(({ signer }) => ({ ...signer.registration(), site: 'Shop' }))),
  );
  const announcements = heard
    .filter(({ format }) => format === 'discovery')
    .map(({ id, metric, stated }) => {
      const entity = {
        state_topic: `state/${id}`,
        unit_of_measurement: stated.spelling,
        device: { identifiers: [id] },
      };
      return [`homeassistant/sensor/${id}/${metric}/config`, entity] as const;
    });
  // The broker keeps no state for a gateway that has yet to subscribe. The last topic to be announced shows when it has.
  const last = { state_topic: 'state/last', device: { identifiers: ['last'] } };
  await publish(broker.url, [...announcements, ['homeassistant/sensor/last/level/config', last]]);
  await eventually(async () => {
    await publish(broker.url, [[last.state_topic, '1']]);
    assert.ok((await site.metric('gateway_messages_total')) > announcements.length + 1, 'no state was heard');
  });
  for (const sensor of sensors) await report(sensor, sensor.quantity.usual);
  await site.adopt(
    heard.map(({ id, metric, format, stated }) => ({
      sensor: id,
      site: 'Shop',
      ...(format === 'mapping' && { fields: { [metric]: [metric, stated.name] } }),
    })),
    () => Promise.resolve(),
  );

  const loadValues = async () => {
    const { items } = await admin.call<{ items: { id: string; metrics: Value[] }[] }>(
      'GET',
      '/overview/sensors?zone=shop&all_metrics=true&limit=100',
    );
    return {
      get: (id: string): Value => items.find((item) => item.id === id)?.metrics[0] ?? assert.fail(`${id} has no value`),
    };
  };
  const textOnHome = (value: Value): string =>
    formatInUnit(value.value, displayUnitOfProbe({ ...value, metric: value.name }), 'en').replace('\u00a0', ' ');
  /** Sends a value for each sensor, and returns what Home has once it shows them. */
  const reportAll = async (group: readonly Sensor[], valueOf: (sensor: Sensor) => number) => {
    const before = await loadValues();
    for (const sensor of group) await report(sensor, valueOf(sensor));
    return await eventually(async () => {
      const values = await loadValues();
      for (const { id } of group) assert.notEqual(values.get(id).at, before.get(id).at, id);
      return values;
    });
  };
  await eventually(async () => {
    const values = await loadValues();
    for (const { id } of sensors) assert.equal(typeof values.get(id).value, 'number', id);
  });

  /** Saves the number that the person reads off Home, and gives the unit only if asked. Returns whether it was. */
  const save = async (sensor: Sensor, value: Value, typed: number): Promise<boolean> => {
    const { id, metric, level, way } = sensor;
    const side = sideOf(sensor);
    const shown = expectedUnitOf(sensor).name;
    const target = { device: { device: id }, site: { site: 'shop' }, all: {} }[level];
    if (way === 'command') {
      const words = ['limits', 'set', metric, `--${side}`, String(typed)];
      words.push(...Object.entries(target).flatMap(([option, name]) => [`--${option}`, name]));
      const first = await telltale(...words);
      if (first.code === 0) return false;
      assert.match(first.stderr, /--unit is needed/, id);
      assert.equal((await telltale(...words, '--unit', shown)).code, 0);
      return true;
    }
    if (way === 'form') {
      const alerting = await admin.call<MetricAlerting>('GET', `/devices/${id}/metrics/${metric}/alerting`);
      const probe = { ...value, metric };
      const condition = conditionOf({ ...initialDraft(probe, alerting), [side]: String(typed) });
      await admin.call('PUT', '/limits', { metric, ...target, ...condition });
      return false;
    }
    // The API cannot refuse a program, so it asks with a warning.
    const request = { metric, ...target, [side]: typed };
    const { warnings } = await admin.call<SavedLimit>('POST', '/limits/checks', request);
    const isAsked = warnings.join().includes('give the unit that you mean');
    await admin.call('PUT', '/limits', { ...request, ...(isAsked && { unit: shown }) });
    return isAsked;
  };

  const typedBy = (sensor: Sensor): number => round(expectedUnitOf(sensor).from(sensor.quantity.limit));
  const stepBeyond = (steps: number) => (sensor: Sensor) =>
    sensor.quantity.limit + steps * (sideOf(sensor) === 'above' ? 1 : -1) * sensor.quantity.step;
  const raisedFor = ({ id }: Sensor) =>
    program.posts.filter(({ body }) => body.includes(`"${id}"`) && body.includes('alert.raised'));
  for (const preference of PREFERENCES) {
    const group = sensors.filter((sensor) => sensor.preference === preference);
    assert.equal((await telltale('public-page', 'set', '--temperature-unit', preference ?? '')).code, 0);
    for (const sensor of group) {
      const { id, metric, chosen, inherited } = sensor;
      if (chosen) await admin.call('PATCH', `/devices/${id}/metrics/${metric}`, { display_unit: chosen.name });
      const wide = inherited && {
        [sideOf(sensor)]: round(inherited.from(stepBeyond(20)(sensor))),
        unit: inherited.name,
      };
      if (wide) await admin.call('PUT', '/limits', { metric, ...wide });
    }
    const usual = await loadValues();
    for (const sensor of group) {
      const shown = expectedUnitOf(sensor);
      assert.equal(usual.get(sensor.id).display_unit, shown.name, JSON.stringify(sensor));
      // Nobody is asked without a reason.
      const isInDoubt = sensor.way !== 'form' && (sensor.inherited ?? sensor.stated) !== shown;
      assert.equal(await save(sensor, usual.get(sensor.id), typedBy(sensor)), isInDoubt, JSON.stringify(sensor));
    }
    await projected();
    const within = await reportAll(group, stepBeyond(-1));
    const beyond = await reportAll(group, stepBeyond(1));
    for (const sensor of group) {
      const home = textOnHome(beyond.get(sensor.id));
      const { symbol } = expectedUnitOf(sensor);
      const passes = (text: string): boolean =>
        Number.parseFloat(text.replaceAll(',', '')) > typedBy(sensor) === (sideOf(sensor) === 'above');
      assert.deepEqual([passes(textOnHome(within.get(sensor.id))), passes(home)], [false, true], home);
      const message = await eventually(() => {
        const texts = phone.posts.map(jsonOf).map(({ title, message: text }) => [title, text].join('\n'));
        assert.equal(raisedFor(sensor).length, 1, JSON.stringify(sensor));
        return texts.find((text) => text.includes(`${sensor.id},`)) ?? assert.fail(texts.join('\n'));
      });
      assert.ok(home.endsWith(` ${symbol}`), home);
      assert.ok(message.includes(` ${home}\n`), `${message} has not ${home}`);
      assert.ok(
        message.includes(` ${typedBy(sensor).toLocaleString('en', { maximumFractionDigits: 9 })} ${symbol} since`),
        message,
      );
    }
  }

  // Showing every value in another unit changes nothing that a program has or gets.
  const ruleOf = async () => await admin.call('GET', '/rules?limit=200');
  const rules = await ruleOf();
  await telltale('public-page', 'set', '--temperature-unit', 'degF');
  for (const { id, metric, quantity } of sensors)
    await admin.call('PATCH', `/devices/${id}/metrics/${metric}`, { display_unit: quantity.units.at(-1)!.name });
  await projected();
  assert.deepEqual(await ruleOf(), rules);
  await reportAll(sensors, ({ quantity }) => quantity.usual);
  for (const sensor of sensors) {
    const bodies = await eventually(() => {
      const own = program.posts.map(({ body }) => body.toString()).filter((body) => body.includes(`"${sensor.id}"`));
      assert.equal(own.length, 2);
      return own;
    });
    const [whenRaised, whenCleared] = bodies.map((body) => [...new Set(body.match(/"\w*unit":"[^"]*"/g))].sort());
    assert.deepEqual(whenCleared, whenRaised);
    assert.doesNotMatch(bodies.join(), /display_unit/);
  }
}
