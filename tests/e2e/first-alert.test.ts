import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { generateFirstAlertPage } from '../../generate/docs/first-alert.ts';
import { createTestDatabase } from '../support/postgres.ts';

test('whoever follows the README alone has a device whose reading raises an alert, as docs/first-alert.md shows', async () => {
  // The same commands work on the embedded database, which takes ten seconds of a processor more: see installed.test.ts.
  await using database = await createTestDatabase();
  const page = await generateFirstAlertPage(readFileSync('README.md', 'utf8'), { DATABASE_URL: database.url });
  assert.match(page, /raised {2}Severe \(Actual\) {2}Temperature too high: .* {2}temperature 45 Cel, limit 30 Cel/);
  assert.equal(page, readFileSync('docs/first-alert.md', 'utf8'), '"npm run docs:transcript" writes it');
});
