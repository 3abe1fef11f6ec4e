import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  serialiseAdmittedPack,
  parseAdmittedPack,
  type AdmittedPack,
} from '../../../../../contracts/redis/admitted-pack.ts';
import { parseDetectionCheckpoint } from '../../../../../contracts/redis/detect-checkpoint.ts';
import type { DeviceRecord } from '../../../../../contracts/redis/registry.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { expandChunks, compressIntoChunks } from '../../../../../core/telemetry/chunk/pack-columns.ts';
import { ShardDetector } from '../../../../../services/worker/detect/shard-detector.ts';
import { ShardIngestStats } from '../../../../../services/worker/detect/shard-ingest-stats.ts';
import { waveformHistory, type WaveformStep } from '../../../../support/waveform-history.ts';

const DEVICE: DeviceRecord = {
  id: 'dev-1',
  class: 'fixed',
  disabled: false,
  site: null,
  owner: null,
  zones: [],
  tags: [],
  status: 'Actual',
  position: { lat: 47.5, lon: 19, alt_m: null },
  keys: new Map(),
  metrics: new Map(),
};
const SEEDS = 10;

const asChunks = (pack: AdmittedPack): AdmittedPack =>
  parseAdmittedPack(serialiseAdmittedPack(compressIntoChunks(pack))) ?? assert.fail('the chunks cannot be parsed');

/** Everything that a worker publishes and checkpoints after each entry. */
async function evaluateAll(steps: readonly WaveformStep[], formOf: (pack: AdmittedPack) => AdmittedPack) {
  const takeover = { active: new Set<string>(), cancelled: new Set<string>(), emitsTriggers: () => true };
  const detector = new ShardDetector(parseDetectionCheckpoint({}), { ...takeover, presence: new Map() });
  const intake = new ShardIngestStats(new Map(), new Map());
  let rules = new RuleIndex([]);
  const results = [];
  for (const { id, pack: rows, nowUs, rules: changed } of steps) {
    if (changed !== undefined) rules = new RuleIndex(changed.map((rule) => ruleSchema.parse(rule)));
    const pack = formOf(rows);
    const timed = await detector.advanceTime(pack.received_us, rules, () => DEVICE);
    const caused = detector.evaluate(id, pack, DEVICE, rules);
    detector.advance(id);
    intake.count(pack, [], nowUs / 1000, undefined);
    const saved = [detector.takeCheckpoint(), detector.takeChangedPresence(), detector.sensors.takeChanged()];
    results.push({ timed, caused, saved, past: detector.states.takePastAlerts(), intake: intake.takeChanged() });
  }
  return results;
}

test('chunks give the same transitions, causes and checkpoints as their rows', async () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const steps = waveformHistory(seed);
    const fromChunks = await evaluateAll(steps, asChunks);
    assert.deepEqual(fromChunks, await evaluateAll(steps, (pack) => expandChunks(asChunks(pack))), `seed ${seed}`);
    for (const { caused } of fromChunks) {
      for (const { transition } of caused.transitions) seen.add(`${transition.rule_kind} ${transition.kind}`);
      for (const { logged } of caused.triggers) seen.add(`trigger ${logged.news.kind}`);
    }
  }
  for (const source of ['deviation', 'threshold', 'rate', 'trigger']) {
    for (const kind of ['raised', 'updated', 'cleared']) assert.ok(seen.has(`${source} ${kind}`), `${source} ${kind}`);
  }
  assert.ok(seen.has('trigger moving') && seen.has('absence cleared'));
});

test('the cause of an alert is the rank of its reading by time, then by position in the message', async () => {
  const [first] = waveformHistory(0);
  assert.ok(first !== undefined);
  const rule = {
    kind: 'threshold',
    id: 'limit',
    version: 1,
    headline: 'Limit',
    severity: 'Minor',
    scope: { metrics: ['acc_y'] },
    when: 'above',
    limit: 5,
    clear_limit: 5,
  };
  // Two axes at four times, after a temperature that was measured between the first two.
  const offsetsUs = [15, 10, 10, 20, 20, 30, 30, 40, 40];
  const pack = {
    ...first.pack,
    metric: [3, 0, 1, 0, 1, 0, 1, 0, 1],
    time_us: offsetsUs.map((offsetUs) => first.pack.created_us + offsetUs),
    value: [20, 0, 0, 0, 0, 0, 9, 0, 9],
  };
  assert.equal(asChunks(pack).chunks?.length, 1);
  for (const formOf of [asChunks, () => pack]) {
    const [result] = await evaluateAll([{ ...first, pack, nowUs: pack.received_us, rules: [rule] }], formOf);
    assert.deepEqual(
      result?.caused.transitions.map(({ cause }) => cause.index),
      [6 * 4096],
    );
  }
});
