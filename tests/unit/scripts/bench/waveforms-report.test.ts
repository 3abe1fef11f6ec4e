import assert from 'node:assert/strict';
import { test } from 'node:test';
import { searchCapacity } from '../../../../measure/bench/waveforms/search-capacity.ts';
import type { SustainedLoadResult } from '../../../../measure/bench/waveforms/sustained-load.ts';
import {
  buildWaveformsReport,
  type WaveformBenchResults,
} from '../../../../measure/bench/waveforms/waveforms-report.ts';

const MEMORY = { ingest: 2e8, worker: 2e8, redis: 5e7 };

function held(sensors: number): SustainedLoadResult {
  return {
    sensors,
    seconds: 60,
    messagesPerS: sensors,
    coresElsewhere: 0,
    detectLagS: 0.1,
    storeLagS: 0.4,
    usPerMessage: { load: 50, ingest: 400, redis: 100, worker: 300, postgres: 100 },
    memory: [MEMORY, MEMORY, MEMORY, MEMORY],
    behind: undefined,
  };
}

const SHAKING = { sensors: 800, triggered: 800, detectLagS: 2, otherRuleLagsS: [0.01, 2] };

const PASSING: WaveformBenchResults = {
  chunks: held(1600),
  rows: held(640),
  release: undefined,
  otherAttempts: [],
  probeStorage: { acknowledged: 10, stored: 10, bytes: 18 },
  rowsRetried: new Map(),
  durable: true,
  chunkStorage: { acknowledged: 1000, stored: 1000, bytes: 1800 },
  rowStorage: { acknowledged: 1000, stored: 1000, bytes: 140_000 },
  shaking: SHAKING,
  history: { shortMs: 4, longMs: 6 },
  recordedBytesPerSample: 3.2,
  ruleCost: { quietUs: 40, shakingUs: 120, ratio: 3 },
  retried: new Map([[503, 12]]),
};

test('a run that is exactly at every bar passes', () => {
  const { fields, problems, warnings } = buildWaveformsReport(PASSING);
  assert.deepEqual(problems, []);
  assert.deepEqual(warnings, []);
  assert.equal(fields.samples_per_s, 480_000);
});

test('each wrong or missing result fails the run and is named', () => {
  const misses: readonly (readonly [Partial<WaveformBenchResults>, RegExp])[] = [
    [{ chunkStorage: { acknowledged: 1000, stored: 1000, bytes: 1810 } }, /^bytes_per_sample is 1.81/],
    [{ recordedBytesPerSample: 3.3 }, /^bytes_per_sample_recorded/],
    [{ recordedBytesPerSample: NaN }, /^bytes_per_sample_recorded/],
    [{ shaking: { ...SHAKING, otherRuleLagsS: [0.01, NaN] } }, /^other_rule_lag_s/],
    [{ shaking: { ...SHAKING, triggered: 799 } }, /^799 of 800/],
    [{ rowStorage: { acknowledged: 1000, stored: 999, bytes: 140_000 } }, /^lost is 1/],
    [{ chunks: { ...held(1600), behind: 'storing' } }, /storing sustained none/],
    [{ retried: new Map([[0, 2]]) }, /^2 messages got a broken connection/],
    [{ otherAttempts: [{ ...PASSING, chunkStorage: { acknowledged: 9, stored: 7, bytes: 1 } }] }, /^lost is 2/],
    [{ otherAttempts: [{ ...PASSING, shaking: { ...SHAKING, detectLagS: 9, triggered: 799 } }] }, /^799 of 800/],
    [{ otherAttempts: [{ ...PASSING, shaking: { ...SHAKING, otherRuleLagsS: [9, NaN] } }] }, /^1 alerts of another/],
  ];
  for (const [change, expected] of misses) {
    const { problems } = buildWaveformsReport({ ...PASSING, ...change });
    assert.equal(problems.length, 1, String(expected));
    assert.match(problems[0] ?? '', expected);
  }
});

test('each missed limit on time or memory is a warning', () => {
  const misses: readonly (readonly [Partial<WaveformBenchResults>, RegExp])[] = [
    [{ rows: held(660) }, /^ratio_to_rows is 2.42/],
    [{ release: held(800) }, /^ratio_to_rows is 2,/],
    [{ ruleCost: { quietUs: 40, shakingUs: 160, ratio: 4 } }, /^shaking_cost_ratio/],
    [{ shaking: { ...SHAKING, detectLagS: 2.1 } }, /^all_shaking_detect_lag_s/],
    [{ shaking: { ...SHAKING, otherRuleLagsS: [0.01, 2.1] } }, /^other_rule_lag_s is 2.1/],
    [{ history: { shortMs: 4, longMs: 7 } }, /^history_read_ratio/],
    [{ chunks: { ...held(1600), memory: [MEMORY, MEMORY, MEMORY, { ...MEMORY, worker: 3e8 }] } }, /^memory_growth/],
  ];
  for (const [change, expected] of misses) {
    const { problems, warnings = [] } = buildWaveformsReport({ ...PASSING, ...change });
    assert.deepEqual(problems, []);
    assert.equal(warnings.length, 1, String(expected));
    assert.match(warnings[0] ?? '', expected);
  }
});

test('a run without recordings does not miss their size', () => {
  assert.deepEqual(buildWaveformsReport({ ...PASSING, recordedBytesPerSample: undefined }).problems, []);
});

test('the search finds the capacity to within 15 %, wherever it begins', async () => {
  for (const capacity of [10, 30, 490, 1190, 3840]) {
    for (const first of [1, 490, 1190, 3840]) {
      const found = (await searchCapacity(first, (sensors) => Promise.resolve(sensors <= capacity))) ?? 0;
      assert.ok(found <= capacity && found * 1.15 >= capacity, `${found} of ${capacity}, from ${first}`);
    }
  }
  assert.equal(await searchCapacity(500, () => Promise.resolve(false)), undefined);
});
