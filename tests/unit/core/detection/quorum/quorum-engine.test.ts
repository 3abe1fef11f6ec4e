import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DevicePresence } from '../../../../../core/detection/quorum/presence.ts';
import { EMPTY_QUORUM_STATE } from '../../../../../core/detection/quorum/quorum-state.ts';
import { QuorumEngine } from '../../../../../core/detection/quorum/quorum-engine.ts';
import type { TriggerMessage } from '../../../../../core/detection/quorum/trigger.ts';
import { quakeRule, raised, START_US, type TestDevice } from '../../../../support/wave-triggers.ts';

/** Two devices within 10 km and a second, wherever it began. */
const rule = (changes: Record<string, unknown> = {}) =>
  quakeRule({ wave: undefined, k: 2, fraction: 0, within_m: 10_000, window_s: 1, clear_after_s: 10, ...changes });

const at = (name: string, lon: number): TestDevice => ({
  device: name,
  site: null,
  owner: null,
  position: { lat: 0, lon },
});
const A = at('a', 19);
const B = at('b', 19.01);
const news = (device: TestDevice, timeS: number): TriggerMessage => raised(device, START_US + timeS * 1e6);

/** Two votes, a second apart. */
function quorumsWith(rules = [rule()], quorums = new QuorumEngine()) {
  const told = [0, 1].flatMap((timeS) =>
    quorums.apply(rules, news(timeS === 0 ? A : B, timeS), START_US + timeS * 1e6),
  );
  return { quorums, told };
}

test('what a quorum decides is told with its rule, and its alert is active until time has ended it', () => {
  const { quorums, told } = quorumsWith();
  assert.deepEqual(
    told.map(({ rule: { id }, transition: { kind } }) => [id, kind]),
    [['earthquake', 'raised']],
  );
  assert.deepEqual([...quorums.active], [`earthquake|${told[0]?.transition.subject}`]);
  assert.equal(quorums.isBusy, true);
  assert.deepEqual(quorums.advance([rule()], START_US + 10e6), []);
  const [over] = quorums.advance([rule()], START_US + 11e6);
  assert.equal(over?.transition.kind, 'cleared');
  assert.deepEqual([quorums.active.size, quorums.isBusy], [0, false]);
});

test('one vote waits for others, as long as they can come', () => {
  const quorums = new QuorumEngine();
  assert.equal(quorums.isBusy, false);
  quorums.apply([rule()], news(A, 0), START_US);
  assert.equal(quorums.isBusy, true);
  quorums.advance([rule()], START_US + 100e6);
  assert.equal(quorums.isBusy, false);
});

test('votes go to the rules that ask for them and are enabled', () => {
  for (const other of [rule({ triggers: ['flood'] }), rule({ enabled: false })]) {
    assert.deepEqual(quorumsWith([other]).told, []);
  }
});

test('an alert whose rule is switched off is taken back, and what waited is forgotten', () => {
  const { quorums } = quorumsWith();
  const off = rule({ enabled: false });
  quorums.takeChanged();
  const told = quorums.advance([off], START_US + 2e6).map(({ transition }) => transition);
  assert.deepEqual(
    told.map(({ kind, evidence }) => [kind, evidence.fraction]),
    [['cancelled', 0]],
  );
  assert.deepEqual([...quorums.takeChanged()], [['earthquake', EMPTY_QUORUM_STATE]]);
  assert.deepEqual(quorums.advance([off], START_US + 3e6), []);
  assert.equal(quorums.takeChanged().size, 0);
  quorums.apply([rule()], news(A, 4), START_US + 4e6);
  quorums.advance([off], START_US + 4e6);
  assert.equal(quorums.isBusy, false);
});

test('what has changed is given away once, and another one goes on from it', () => {
  const { quorums } = quorumsWith();
  const kept = quorums.takeChanged();
  assert.deepEqual([...kept.keys()], ['earthquake']);
  assert.equal(quorums.takeChanged().size, 0);
  const [over] = new QuorumEngine(kept).advance([rule()], START_US + 11e6);
  assert.equal(over?.transition.kind, 'cleared');
});

test('devices that are there and silent count from when they are known', () => {
  const heard = (device: TestDevice): [string, DevicePresence] => [
    device.device,
    { ...device, untilUs: START_US + 5e6, atUs: START_US },
  ];
  const silent = ['c', 'd', 'e'].map((name, index) => at(name, 19.001 + index / 1000));
  const half = [rule({ fraction: 0.5 })];
  const all = new Map([['shaking', new Map([A, B, ...silent].map(heard))]]);
  const knowing = new QuorumEngine();
  knowing.setPresence(all);
  assert.deepEqual(quorumsWith(half, knowing).told, []);
  const elsewhere = new QuorumEngine();
  elsewhere.setPresence(new Map([['flood', new Map(silent.map(heard))]]));
  assert.equal(quorumsWith(half, elsewhere).told.length, 1, 'heard by another rule');
  knowing.setPresence(new Map([['shaking', new Map([A, B].map(heard))]]));
  assert.equal(knowing.apply(half, news(at('f', 19.005), 1), START_US + 1e6).length, 1);
});

test('a device that is added to the known ones counts from then on', () => {
  const [quorums, all, heard] = [new QuorumEngine(), [rule({ fraction: 1 })], new Map<string, DevicePresence>()];
  const byRule = new Map([['shaking', heard]]);
  quorums.setPresence(byRule);
  quorums.advance(all, START_US);
  heard.set('c', { ...at('c', 19.005), untilUs: START_US + 5e6, atUs: START_US });
  quorums.setPresence(byRule);
  assert.deepEqual(quorumsWith(all, quorums).told, []);
});
