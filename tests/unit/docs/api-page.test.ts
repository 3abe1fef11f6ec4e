import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { renderApiReferencePage } from '../../../generate/docs/api-page.ts';

test('docs/api.md is what the routes of the API say; "npm run docs:api" writes it', async () => {
  assert.equal(readFileSync('docs/api.md', 'utf8'), await renderApiReferencePage());
});

test('the page describes every group of routes that the service adds', () => {
  const added = (path: string) =>
    new Set(readFileSync(path, 'utf8').match(/\badd\w+Routes(?=\(\s*(?:server, )?operations)/g) ?? []);
  const described = added('generate/docs/api-document.ts');
  assert.ok(described.size > 5);
  assert.deepEqual(described, added('services/api/service.ts'));
});
