import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { primaryUnitOf } from '../../../core/telemetry/units.ts';
import { runTelltale } from '../../support/command-line.ts';

const SAMPLES = join('..', 'shared', 'cases', 'sensors');

const readingSchema = z.strictObject({
  device: z.string(),
  metric: z.string(),
  value: z.union([z.number(), z.boolean()]),
  unit: z.string().nullable(),
  time: z.number(),
});
const resultSchema = z.strictObject({ readings: z.array(readingSchema), dropped: z.array(z.string()) });
const sampleSchema = z.object({ at: z.number(), expect: z.array(readingSchema.partial({ time: true })) });

const parseLines = <T>(schema: z.ZodType<T>, text: string): T[] =>
  text
    .trim()
    .split('\n')
    .map((line) => schema.parse(JSON.parse(line)));

test('the samples of all sources decode to the expected readings', { skip: !existsSync(SAMPLES) }, async () => {
  const byMetric = (a: { device: string; metric: string }, b: typeof a): number =>
    a.device.localeCompare(b.device) || a.metric.localeCompare(b.metric);
  for (const name of readdirSync(SAMPLES)) {
    const samples = parseLines(sampleSchema, readFileSync(join(SAMPLES, name), 'utf8'));
    const { stdout, code } = await runTelltale(['gateway', 'decode', join(SAMPLES, name), '--json'], {});
    const results = parseLines(resultSchema, stdout);
    assert.deepEqual([code, results.length], [0, samples.length], name);
    for (const [line, { at, expect }] of samples.entries()) {
      const where = `${name}:${line + 1} ${JSON.stringify(results[line]).slice(0, 500)}`;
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
});

test('every line gets a result, even an invalid one', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'telltale-decode-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'messages.jsonl');
  const configured = { device: 'tank', fields: { cm: ['level', 'cm'] } };
  const line = { at: 1_800_000_000, topic: 'tank', payload: '{"cm":50}', configured };
  writeFileSync(file, ['{', '', JSON.stringify({ ...line, at: 'noon' }), JSON.stringify(line), ''].join('\r\n'));
  const json = await runTelltale(['gateway', 'decode', file, '--json'], {});
  assert.deepEqual(parseLines(resultSchema, json.stdout), [
    { readings: [], dropped: ['The line is invalid: it must be one JSON object.'] },
    { readings: [], dropped: ['The line is empty.'] },
    { readings: [], dropped: ['The line is invalid: "at" must be the arrival time in Unix seconds.'] },
    { readings: [{ device: 'tank', metric: 'level', value: 0.5, unit: 'm', time: line.at }], dropped: [] },
  ]);
  assert.equal(json.code, 1);
  const text = await runTelltale(['gateway', 'decode', file], {});
  assert.equal(text.stdout, 'line 4: json\n  tank level = 0.5 m at 2027-01-15T08:00:00.000Z\n');
  assert.match(text.stderr, /line 3: "at" must be/);
});
