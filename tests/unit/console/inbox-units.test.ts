import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initialDraft, type InboxRow } from '../../../console/pages/gateways/inbox/drafts.ts';
import { findMissedLimit } from '../../../console/pages/gateways/inbox/missed-limit.ts';
import {
  isUnreadState,
  isUnreadText,
  metricOfField,
  sentValuesOf,
  withUnitChosen,
} from '../../../console/pages/gateways/inbox/sent-values.ts';
import { shareUnit } from '../../../console/pages/gateways/inbox/share-unit.ts';
import type { ChangeRows } from '../../../console/pages/gateways/inbox/use-rows.ts';
import type { NewSensor } from '../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { Inventory } from '../../../services/gateway/control/inventory.ts';
import { createMessageDecoder } from '../../../services/gateway/sources/message-decoder.ts';

const AT_S = 1_800_000_000;

/** A gateway that has heard a message of the sensor `s`, after any earlier ones. */
function hear(path: string, text: string, ...earlier: string[]) {
  const decoder = createMessageDecoder();
  const inventory = new Inventory(decoder);
  const message = { path, payload: Buffer.from(text) };
  for (const [index, each] of [...earlier, text].entries()) {
    const sent = { path, payload: Buffer.from(each), at: AT_S + index - earlier.length };
    inventory.record(sent, sent.at, decoder.decode(sent));
  }
  const [heard = assert.fail('nothing was heard')] = inventory.report().sensors;
  const sensor: NewSensor = { ...heard, gateway: 'g', resumes: null, state: 'waiting' };
  const describe = ({ metric, value, unit }: NewSensor['values'][number]) => `${metric} ${value} ${unit}`;
  const adopt = (fields: FieldMapping) => {
    decoder.configure({ adopted: ['s'], fields: { s: fields } });
    inventory.remapLatestValues('s', fields);
    const kept = inventory.latestValues('s').map(describe).sort();
    const { readings } = decoder.decode({ ...message, at: AT_S + 60 });
    return { kept, later: readings.map(describe).sort() };
  };
  return { sensor, adopt };
}

function choose(sensor: NewSensor, units: readonly (string | null | undefined)[]): FieldMapping {
  let { fields } = initialDraft(sensor);
  for (const [index, sent] of sentValuesOf(sensor, fields).entries()) {
    const unit = units[index];
    if (unit !== undefined) fields = withUnitChosen(fields, sent, unit);
  }
  return fields;
}

test('a unit chosen in the inbox applies to the kept value and to later ones, under the same names', () => {
  const lines = ['a', 'b', 'c'].map((probe) => `climate,host=s,probe=${probe} temperature=50`);
  const cases = [
    ['/sensors/s', '{"temperature":50,"vbat":3000,"humidity":40}', ['degF', 'mV'], ['10 Cel', '3 V', '40 %RH']],
    ['/sensors/s', '{"temperature":50,"smoke":true}', [null], ['50 null', 'true null']],
    ['/write', lines.join('\n'), [undefined, 'degF'], ['50 Cel', '10 Cel', '50 Cel']],
    ['/write', 'a,host=s temperature=50\nb,host=s temperature=68', ['degF'], ['10 Cel', '68 Cel']],
    ['/write', 'a,host=s temperature=50\nb,host=s temperature=68', [undefined, 'degF'], ['50 Cel', '20 Cel']],
  ] as const;
  for (const [path, text, units, values] of cases) {
    const { sensor, adopt } = hear(path, text);
    const expected = sensor.values.map(({ metric }, index) => `${metric} ${values[index]}`).sort();
    assert.deepEqual(adopt(choose(sensor, units)), { kept: expected, later: expected }, text);
  }
});

test('a state shows only the word that gave it, and an unread word can be named', () => {
  const describe = (status: string) => {
    const { sensor } = hear('/sensors/s', JSON.stringify({ status }), '{"status":"Dry"}');
    return sentValuesOf(sensor, {}).map(({ value, word }) => [value, word, isUnreadState(sensor, 'status')]);
  };
  assert.deepEqual(describe('Wet'), [[true, 'Wet', false]]);
  assert.deepEqual(describe('Battery Report'), [[false, undefined, true]]);
  assert.deepEqual(describe('unavailable'), [[false, undefined, false]]);
});

test('the inbox shows values as they were sent, and saves no guess that the user has left or gone back to', () => {
  const { sensor } = hear('/sensors/s', '{"temperature":21,"probe_temp_F":50,"pressure_hPa":1000}');
  const sent = sentValuesOf(sensor, {});
  assert.deepEqual(
    sent.map(({ value, unit, isGuessed, unmapped }) => [value, unit, isGuessed, unmapped !== undefined]),
    [
      [21, 'Cel', true, true],
      [50, 'degF', false, false],
      [1000, 'hPa', false, false],
    ],
  );
  const changed = choose(sensor, ['degF']);
  assert.deepEqual(withUnitChosen(changed, sentValuesOf(sensor, changed)[0] ?? assert.fail(), 'Cel'), {});
  const values = sensor.values.map(({ metric, value, unit }) => ({ metric, value, unit }));
  assert.deepEqual(choose({ ...sensor, values }, ['degF']), changed, 'as a gateway of 0.6.0 reports them');
});

test('a kept value is not stored if the mapping makes it implausible, or gives its name to another field', () => {
  const { adopt } = hear('/sensors/s', '{"temperature":21,"probe":4,"rh":500}');
  assert.deepEqual(adopt({ probe: ['temperature', 'Cel'], rh: ['humidity', '%RH'] }).kept, ['temperature 4 Cel']);
});

test('the inbox shows the unit that a renamed value gets', () => {
  const { sensor, adopt } = hear('/sensors/s', '{"temp_f":50,"h":40}');
  const fields: FieldMapping = { temp_f: ['temperature', null], h: ['humidity', null] };
  assert.deepEqual(
    sentValuesOf(sensor, fields).map(({ metric, value, unit, isGuessed }) => [metric, value, unit, isGuessed]),
    [
      ['temperature', 50, 'degF', false],
      ['humidity', 40, '%RH', true],
    ],
  );
  const stored = ['humidity 40 %RH', 'temperature 10 Cel'];
  assert.deepEqual(adopt(fields), { kept: stored, later: stored });
});

test('a value without a limit points to one of its unit that the sensor would miss', () => {
  const missedBy = (path: string, text: string, unit: string | null = 'degF', fields: FieldMapping = {}) => {
    const values = sentValuesOf(hear(path, text).sensor, fields);
    return values.map((sent) => findMissedLimit(sent, values, [{ metric: 'temperature', unit, exempt: false }]));
  };
  assert.deepEqual(missedBy('/sensors/s', '{"temp":4,"humidity":40,"n":1}'), ['temperature', undefined, undefined]);
  assert.deepEqual(missedBy('/write', '°F,domain=sensor,entity_id=s value=50', null), ['temperature']);
  assert.deepEqual(missedBy('/sensors/s', '{"temp":4,"temperature":5}'), [undefined, undefined]);
  assert.deepEqual(missedBy('/sensors/s', '{"temp":4}', 'Cel', { temp: ['temperature', 'Cel'] }), [undefined]);
});

test('the inbox has the word that a state was read from', () => {
  const [status] = sentValuesOf(hear('/sensors/s', '{"status":"ok"}').sensor, {});
  assert.deepEqual([status?.word, status?.value], ['ok', false]);
});

test('units that names suggest are marked as guesses, and are stored only through the adoption', () => {
  const message = '{"co2":600,"battery":3.1,"energy_kwh":2,"count":7,"power":5,"power_unit":"kW"}';
  const { sensor, adopt } = hear('/sensors/s', message);
  const { fields } = initialDraft(sensor);
  assert.deepEqual(
    sentValuesOf(sensor, fields).map(({ value, unit, isGuessed }) => [value, unit, isGuessed]),
    [
      [600, 'ppm', true],
      [3.1, 'V', true],
      [2, 'kWh', true],
      [7, null, false],
      [5, 'kW', false],
    ],
  );
  const stored = ['battery 3.1 V', 'co2 0.0006 /', 'count 7 null', 'energy_kwh 7200000 J', 'power 5000 W'];
  assert.deepEqual(adopt(fields), { kept: stored, later: stored });
  const unmapped = ['battery 3.1 null', 'co2 600 null', 'count 7 null', 'energy_kwh 2 null', 'power 5000 W'];
  assert.deepEqual(hear('/sensors/s', message).adopt({}).later, unmapped);
  assert.deepEqual(choose(sensor, [null, null, null]), {}, 'a person can refuse them');
  assert.deepEqual(initialDraft({ ...sensor, resumes: 'old' }).fields, {}, 'a resumed device has its units');
});

test('a LoRaWAN sensor gets proposals too, but a person must still select it', () => {
  const uplink = { deviceInfo: { devEui: 'a84041000181c061' }, fPort: 2, object: { co2: 600, leak: 1 } };
  const { fields, isSelected } = initialDraft(hear('/chirpstack?event=up', JSON.stringify(uplink)).sensor);
  assert.deepEqual({ fields, isSelected }, { fields: { co2: ['co2', 'ppm'] }, isSelected: false });
});

test('the first choice of a unit applies to equal fields, and later ones to their own sensor', () => {
  const messages = ['{"temp":50}', '{"temp":51}', '{"temp":52}', '{"temp":53,"unit":"K"}', '{"temperature":54}'];
  const sensors = messages.map((text) => hear('/sensors/s', text).sensor);
  sensors.push({ ...hear('/sensors/s', '{"temp":55}').sensor, resumes: 'old' });
  const open = () => {
    let rows = sensors.map((sensor, index): InboxRow => ({ key: String(index), sensor, draft: initialDraft(sensor) }));
    const change: ChangeRows = ([chosen], added) => {
      rows = rows.map((row) => (row.key === chosen?.key ? { ...row, draft: { ...row.draft, ...added } } : row));
    };
    const valueOf = ({ sensor, draft }: InboxRow) => sentValuesOf(sensor, draft.fields)[0] ?? assert.fail();
    const at = (index: number, row = rows[index] ?? assert.fail()) => shareUnit(rows, change, row, valueOf(row));
    return { at, units: () => rows.map((row) => row.draft.fields['temp']?.[1] ?? '-').join(' ') };
  };
  const shared = open();
  shared.at(1).choose('degF');
  assert.deepEqual([shared.units(), shared.at(1).countFollowers()], ['degF degF degF - - -', 2]);
  shared.at(2).choose('K');
  assert.deepEqual([shared.units(), shared.at(1).countFollowers()], ['degF degF K - - -', 1]);
  shared.at(1).choose('K');
  shared.at(1).choose('Cel');
  assert.equal(shared.units(), '- - K - - -');

  const single = open();
  single.at(0).choose('degF');
  single.at(0).release();
  assert.equal(single.units(), 'degF - - - - -');
  single.at(1).choose('K');
  assert.equal(single.units(), 'degF K - - - -');
});

test('a text can be kept under a valid and unused name, unless its field has had a number', () => {
  const { sensor } = hear('/sensors/s', '{"n":1,"ups":"On mains","état actuel":"Prêt","режим":"Авто"}');
  const taken: FieldMapping = { other: ['value', 'text'], ups: ['ups', 'text'] };
  const fields = ['n', 'ups', 'état actuel', 'режим'];
  assert.deepEqual(
    fields.map((field) => isUnreadText(sensor, field, {})),
    [false, true, true, true],
  );
  assert.equal(isUnreadText(sensor, 'ups', taken), false);
  assert.equal(
    isUnreadText(
      {
        ...sensor,
        fields: [{ field: 'n', value: 'error' }],
        not_understood: [{ field: 'n', code: 'text', reason: '' }],
      },
      'n',
      {},
    ),
    false,
  );
  assert.deepEqual(
    fields.map((field) => metricOfField(sensor, field, {})),
    ['n', 'ups', 'etat_actuel', 'value'],
  );
  assert.equal(metricOfField(sensor, 'режим', taken), 'value_2');
});
