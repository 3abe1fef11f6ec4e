import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildIngestBenchReport } from '../../../../measure/bench/ingest/ingest-report.ts';
import type { IngestMeasurement } from '../../../../measure/bench/ingest/benched-ingest.ts';
import { finishReport } from '../../../../testbed/report/report.ts';

const measured = (acceptedPerS: number): IngestMeasurement => ({
  accepted: 1000,
  entries: 1000,
  acceptedPerS,
  windowsPerS: [acceptedPerS - 1.4, acceptedPerS + 1.4],
  p50Ms: 5.4321,
  p99Ms: 9.8765,
  cost: { event_loop: 100, verification: 120, redis: 40, load: 40 },
  failures: new Map(),
});
const good = { always: measured(5000), everysec: measured(6000), verifyPerS: 10_000, signatureUs: 75, cores: 2 };

test('a run at its goals passes, and its line has the figures and the ratios to the verify rate', () => {
  const report = buildIngestBenchReport(good);
  const { fields, problems } = report;
  assert.deepEqual(problems, []);
  assert.deepEqual(fields, {
    accepted_per_s: 5000,
    p50_ms: 5.432,
    p99_ms: 9.877,
    ratio: 0.5,
    accepted_per_s_everysec: 6000,
    ratio_everysec: 0.6,
    verify_per_s_one_core: 10_000,
    us_per_message: { event_loop: 100, verification: 120, redis: 40, load: 40 },
    us_per_signature: 75,
    ratio_possible: 0.5,
  });
  const { limits, goal } = finishReport(report).fields;
  assert.equal(JSON.stringify(limits), '{"ratio":0.3,"ratio_everysec":0.3}');
  assert.equal(JSON.stringify(goal), '{"ratio":0.5,"ratio_everysec":0.6}');
});

test('people see each window, because a machine that others use changes its speed between them', () => {
  assert.match(
    buildIngestBenchReport(good).lines.join('\n'),
    /always, window by window: 4999, 5001 a second\neverysec, .*5999, 6001/,
  );
});

test('each mode warns below its limit, and not below its goal', () => {
  const warningsAt = (always: number, everysec: number) =>
    buildIngestBenchReport({ ...good, always: measured(always), everysec: measured(everysec) }).warnings;
  assert.deepEqual(warningsAt(3000, 3000), []);
  assert.deepEqual(warningsAt(2900, 3000), ['ratio is 0.29, below 0.3']);
  assert.deepEqual(warningsAt(3000, 2900), ['ratio_everysec is 0.29, below 0.3']);
});

test('a request without a 202 is a problem, however fast the others were', () => {
  const failures = new Map([['replay-detected', 1]]);
  const { problems } = buildIngestBenchReport({ ...good, always: { ...good.always, failures } });
  assert.deepEqual(problems, ['appendfsync always: 1 requests were not accepted: replay-detected']);
});

test('a difference between the 202s and the entries of the log is a problem, whichever is more', () => {
  for (const entries of [999, 1001]) {
    const { problems } = buildIngestBenchReport({ ...good, everysec: { ...good.everysec, entries } });
    assert.match(
      problems.join('\n'),
      new RegExp(`1000 requests were accepted and the streams have ${entries} entries`),
    );
  }
});

test('figures that are missing do not pass', () => {
  assert.equal(buildIngestBenchReport({ ...good, verifyPerS: NaN }).problems.length, 2);
});
