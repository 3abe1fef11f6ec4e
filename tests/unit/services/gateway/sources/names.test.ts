import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Inventory } from '../../../../../services/gateway/control/inventory.ts';
import { openDecoder, START_S } from '../../../../support/sensor-messages.ts';

const pathOf = (name: string): string => `/sensors/${encodeURIComponent(name)}`;

function* ordersOf<Item>(items: readonly Item[]): Generator<Item[]> {
  if (items.length === 0) yield [];
  for (const [index, first] of items.entries())
    for (const rest of ordersOf(items.toSpliced(index, 1))) yield [first, ...rest];
}

test('waiting sensors whose names give one id have the same ids and values in any order of arrival', () => {
  for (const names of [
    ['a b', 'a/b', 'a-b', 'aéb'],
    ['a b', 'a/b', 'a+b'],
    ['room-冷蔵', 'room-冷凍'],
  ]) {
    const outcomes = new Set<string>();
    for (const order of ordersOf(names)) {
      const { decoder } = openDecoder();
      const inventory = new Inventory(decoder);
      for (const name of order) {
        const message = { path: pathOf(name), payload: Buffer.from(JSON.stringify({ level: names.indexOf(name) })) };
        inventory.record(message, START_S, decoder.decode({ ...message, at: START_S }));
      }
      const listed = inventory.report().sensors.map(({ sensor, values }) => `${values[0]?.value} ${sensor}`);
      assert.equal(listed.length, names.length);
      outcomes.add(listed.sort().join());
    }
    assert.equal(outcomes.size, 1, [...outcomes].join('\n'));
  }
});

test('a name that is ASCII and alone gets no hash, and one batch keeps its sensors apart', () => {
  const { send } = openDecoder();
  assert.deepEqual(send(pathOf('living room'), { level: 1 }).devices, ['living-room']);
  const { readings } = send('/write', 'm,device=a+b value=1\nm,device=a-b value=2');
  assert.match(readings.map(({ device }) => device).join(), /^a-b-[0-9a-f]{8},a-b$/);
});

test('a name in another script becomes the name or label, in every format that has names', () => {
  const { send, announce, decoder } = openDecoder();
  send(pathOf('冷蔵庫'), { температура: 4, probes: [{ id: 'Küche', level: 1 }], plain: 2 });
  send('/write', 'air,device=Küche,raum=Büro feuchte=1');
  announce('wen_du', { name: '温度' });
  send('wen_du', '4');
  assert.deepEqual(
    decoder.devices().map(({ name, metrics }) => [name, ...metrics.map(({ title }) => title)]),
    [
      ['冷蔵庫', 'level_Küche', 'температура', undefined],
      ['Küche', 'air_feuchte_Büro'],
      [undefined, '温度'],
    ],
  );
});

test('a mapping that only adds a unit keeps the metric and its label', () => {
  const { send, decoder } = openDecoder();
  const sent = { температура: 39.2, 'my level': 1 };
  const [hashed = '', plain = ''] = send('/sensors/a', sent).readings.map(({ metric }) => metric);
  const fields = { a: { температура: [hashed, 'degF'], 'my level': [plain, 'm'] } } as const;
  decoder.configure({ adopted: ['a'], fields });
  for (const each of [{ send, decoder }, openDecoder({ adopted: ['a'], fields })]) {
    const { readings } = each.send('/sensors/a', sent);
    assert.deepEqual(
      readings.map(({ metric, unit }) => [metric, unit]),
      [
        [hashed, 'Cel'],
        ['my-level', 'm'],
      ],
    );
    assert.equal(each.decoder.device('a')?.metrics[0]?.title, 'температура');
  }
});

test('without its data, a gateway continues the ids and names that release 0.7.0 made, unless they are in doubt', () => {
  const stored = { 'gr--e': null, 't--': null, 't--_2': null, 'level_B-ro': null };
  const { send } = openDecoder({ adopted: ['K-che'], storedMetrics: { 'K-che': stored } });
  const { readings } = send(pathOf('Küche'), { größe: 1, t冷凍: 2, probes: [{ id: 'Büro', level: 3 }] });
  assert.match(
    readings.map(({ device, metric }) => `${device} ${metric}`).join(),
    /^K-che level_B-ro,K-che gr--e,K-che t---[0-9a-f]{8}$/,
  );
});
