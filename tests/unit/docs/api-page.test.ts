import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Endpoint } from '../../../contracts/api/endpoint.ts';
import { renderApiReferencePage } from '../../../generate/docs/api-page.ts';
import { OPENAPI_DOCUMENT } from '../../support/openapi-document.ts';

test('docs/api.md is what the routes of the API say; "npm run docs:api" writes it', async () => {
  assert.equal(readFileSync('docs/api.md', 'utf8'), await renderApiReferencePage());
});

test('every declared endpoint is served, and nothing else but the FDSN services', async () => {
  const folder = new URL('../../../contracts/api/endpoints/', import.meta.url);
  const declared: string[] = [];
  for (const file of readdirSync(folder).filter((name) => !name.endsWith('.map'))) {
    const exported = (await import(new URL(file, folder).href)) as Record<string, Record<string, Endpoint>>;
    const tables = Object.entries(exported).filter(([name]) => name.endsWith('Api'));
    for (const { method, path } of tables.flatMap(([, table]) => Object.values(table)))
      declared.push(`${method} ${path.replace(/:(\w+)/g, '{$1}')}`);
  }
  const served = Object.entries(OPENAPI_DOCUMENT.paths)
    .filter(([path]) => !path.startsWith('/fdsnws/'))
    .flatMap(([path, methods]) => Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`));
  assert.deepEqual(served.sort(), declared.sort());
});
