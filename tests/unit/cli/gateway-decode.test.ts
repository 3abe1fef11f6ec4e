import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runTelltale } from '../../support/command-line.ts';
import { parseLines, resultSchema } from '../../support/gateway-decode-output.ts';

test('every line gets a result, even an invalid one', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'telltale-decode-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'messages.jsonl');
  const configured = { device: 'tank', fields: { cm: ['level', 'cm'] } };
  const line = { at: 1_800_000_000, topic: 'tank', payload: '{"cm":50,"rpm":7}', configured };
  writeFileSync(file, ['{', '', JSON.stringify({ ...line, at: 'noon' }), JSON.stringify(line), ''].join('\r\n'));
  const json = await runTelltale(['gateway', 'decode', file, '--json'], {});
  assert.deepEqual(parseLines(resultSchema, json.stdout), [
    { readings: [], dropped: ['The line is invalid: it must be one JSON object.'], fields: [] },
    { readings: [], dropped: ['The line is empty.'], fields: [] },
    { readings: [], dropped: ['The line is invalid: "at" must be the arrival time in Unix seconds.'], fields: [] },
    {
      readings: [{ device: 'tank', metric: 'level', value: 0.5, unit: 'm', time: line.at }],
      dropped: ['No metric and unit are mapped to "rpm".'],
      fields: [
        { device: 'tank', field: 'rpm', outcome: 'lost', code: 'unmapped' },
        { device: 'tank', field: 'cm', outcome: 'stored', metric: 'level' },
      ],
    },
  ]);
  assert.equal(json.code, 1);
  const text = await runTelltale(['gateway', 'decode', file], {});
  assert.equal(
    text.stdout,
    [
      'line 4: json',
      '  tank level = 0.5 m at 2027-01-15T08:00:00.000Z',
      '  lost: "rpm" of tank (unmapped)',
      '  dropped: No metric and unit are mapped to "rpm".\n',
    ].join('\n'),
  );
  assert.match(text.stderr, /line 3: "at" must be/);
});
