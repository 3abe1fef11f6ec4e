import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsNewGateway, parseStateTexts } from '../../../../../core/telemetry/state-texts.ts';
import { Inventory } from '../../../../../services/gateway/control/inventory.ts';
import { encodePack, toScalarSeries } from '../../../../../services/gateway/forward/series.ts';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

const LEAK = 'on=Water Leak,off=Button Press,ignore=Battery Report|Test';

test('a routine text that the mapping ignores neither changes the state nor counts as a loss', () => {
  const { send } = openDecoder({ fields: { 'Govee-7': { event: ['water_leak', LEAK] } } });
  const hear = (event: string) => {
    const { readings, losses = [] } = send('rtl_433/pi/events', { model: 'Govee', id: 7, event });
    return [...readings.map(({ value }) => value), ...losses.map(({ code }) => code)];
  };
  assert.deepEqual(['Water Leak', 'battery report', 'Tamper', 'Button Press'].map(hear), [
    [true],
    [],
    ['text'],
    [false],
  ]);
});

test('state texts need both states, and name each text once', () => {
  assert.deepEqual(parseStateTexts('ignore=c, off=b,on=a|A'), { on: ['a'], off: ['b'], ignore: ['c'] });
  for (const wrong of ['on=a,ignore=c', 'on=a,off=b,ignore=a', 'on=a,off=b,ignore=', 'on=a,off=b,on=c', 'x,on=a,off=b'])
    assert.equal(parseStateTexts(wrong), undefined, wrong);
  assert.deepEqual([LEAK, 'text', 'on=a,off=b', 'Cel', null].map(needsNewGateway), [true, true, false, false, false]);
});

test('a field that is kept as text is sent as it is written', () => {
  const { send } = openDecoder({ fields: { ups: { state: ['state', 'text'] } } });
  const sent = (state: unknown): unknown => {
    const { readings, dropped } = send('/sensors/ups', { state });
    const [record] = JSON.parse(encodePack(toScalarSeries(readings))) as { vs?: string; v?: number }[];
    return record?.vs ?? record?.v ?? dropped[0]?.code;
  };
  assert.deepEqual(['On mains', 'off', 'unknown', '1.10', '5', '', 'x'.repeat(129)].map(sent), [
    'On mains',
    'off',
    'unknown',
    '1.10',
    5,
    'no_value',
    'text',
  ]);
});

test('a routine text stores the last state again, unless that was deleted', () => {
  const { read } = openDecoder({ fields: { a: { event: ['water_leak', LEAK] } } });
  const hear = (isDeleted: boolean) =>
    read('/sensors/a', { event: 'Test' }, { storedStateOf: () => ({ value: true, time: START_S, isDeleted }) });
  assert.deepEqual([hear(false), hear(true)], [['water_leak=true'], []]);
});

test('what a waiting sensor has last sent is read with the mapping that it is adopted with', () => {
  const { decoder } = openDecoder();
  const inventory = new Inventory(decoder);
  const sent = [
    { state: 'On mains', firmware: 'beta', event: 'Button Press', lid: 1, valve: 'open' },
    { event: 'Water Leak' },
    { event: 'Battery Report' },
  ];
  for (const [index, body] of sent.entries()) {
    const message = { path: '/sensors/a', payload: Buffer.from(JSON.stringify(body)) };
    inventory.record(message, START_S + index, decoder.decode({ ...message, at: START_S + index }));
  }
  inventory.remapLatestValues('a', {
    state: ['supply', 'text'],
    event: ['water_leak', LEAK],
    lid: ['door', 'on=0,off=1'],
    valve: ['valve', 'on=closed,off=open'],
  });
  assert.deepEqual(Object.fromEntries(inventory.latestValues('a').map(({ metric, value }) => [metric, value])), {
    supply: 'On mains',
    water_leak: true,
    door: false,
    valve: false,
  });
});
