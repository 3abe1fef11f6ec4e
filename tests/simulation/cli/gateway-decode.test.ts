import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { primaryUnitOf } from '../../../core/telemetry/units.ts';
import { assertEachFieldOnce } from '../../../measure/fuzz/field-coverage.ts';
import { CaptureReplay } from '../../../services/gateway/sources/capture-replay.ts';
import { runTelltale } from '../../support/command-line.ts';
import { BASELINE } from '../../support/compat/baseline.ts';
import { fixturePath } from '../../support/compat/fixtures.ts';
import { parseLines, readingSchema, resultSchema } from '../../support/gateway-decode-output.ts';
import { skipWithout } from '../../support/outside-data.ts';

const SAMPLES = join('..', 'shared', 'cases', 'sensors');

const sampleSchema = z.object({ at: z.number(), expect: z.array(readingSchema.partial({ time: true })) });

const byMetric = (a: { device: string; metric: string }, b: typeof a): number =>
  a.device.localeCompare(b.device) || a.metric.localeCompare(b.metric);

test('messages of several makers in one file decode to the expected readings', async () => {
  await assertDecoded('tests/simulation/cli/gateway-decode.jsonl');
});

test('the samples of all sources decode to the expected readings', { skip: skipWithout(SAMPLES) }, async () => {
  for (const name of readdirSync(SAMPLES)) await assertDecoded(join(SAMPLES, name));
});

test("each field of the baseline's captures has one outcome", () => {
  assertAccounted(fixturePath(BASELINE, 'files/messages.jsonl'));
  assertAccounted(fixturePath(BASELINE, 'files/plain-messages.jsonl'));
});

function assertAccounted(path: string): void {
  const replay = new CaptureReplay();
  for (const line of readFileSync(path, 'utf8').trim().split('\n')) {
    const result = replay.decodeLine(line);
    if (typeof result === 'string') assert.fail(result);
    assertEachFieldOnce(z.object({ payload: z.string() }).parse(JSON.parse(line)).payload, result);
  }
}

async function assertDecoded(path: string): Promise<void> {
  assertAccounted(path);
  const samples = parseLines(sampleSchema, readFileSync(path, 'utf8'));
  const { stdout, code } = await runTelltale(['gateway', 'decode', path, '--json'], {});
  const results = parseLines(resultSchema, stdout);
  assert.deepEqual([code, results.length], [0, samples.length], path);
  for (const [line, { at, expect }] of samples.entries()) {
    const where = `${path}:${line + 1} ${JSON.stringify(results[line]).slice(0, 500)}`;
    const readings = results[line]?.readings.toSorted(byMetric) ?? [];
    assert.equal(readings.length, expect.length, where);
    for (const [index, { device, metric, value, unit, time = at }] of expect.toSorted(byMetric).entries()) {
      const actual = readings[index];
      const primary = unit === null ? undefined : primaryUnitOf(unit);
      assert.deepEqual(
        [actual?.device, actual?.metric, actual?.unit, typeof actual?.value],
        [device, metric, primary?.unit ?? null, typeof value],
        where,
      );
      const expected = primary?.toPrimary(Number(value)) ?? Number(value);
      assert.ok(Math.abs(Number(actual?.value) - expected) <= 1e-6 * Math.abs(expected), where);
      assert.ok(Math.abs(Number(actual?.time) - time) <= 1e-5, where);
    }
  }
}
