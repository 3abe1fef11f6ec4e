import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createOpenApiDocument } from '../../../generate/docs/api-document.ts';
import { createAsyncApiDocument } from '../../../generate/docs/asyncapi.ts';
import { collectPublicApiSurface, type PublicApiSurface } from '../../../generate/release/public-names.ts';
import { compareAsyncApi, listMessages } from '../../support/compat/compare-asyncapi.ts';
import { compareNames } from '../../support/compat/compare-names.ts';
import { compareOpenApi } from '../../support/compat/compare-openapi.ts';
import { loadFixture } from '../../support/compat/fixtures.ts';

const openApi = await createOpenApiDocument();
const isClosed = (schema: unknown): boolean => JSON.stringify(schema).includes('"additionalProperties":false');

test('the OpenAPI document has no breaking change since 38b2dba', () => {
  assert.deepEqual(compareOpenApi(loadFixture('38b2dba', 'openapi.json.gz'), openApi), []);
});

test('the AsyncAPI document has no breaking change since 38b2dba', () => {
  assert.deepEqual(compareAsyncApi(loadFixture('38b2dba', 'asyncapi.json.gz'), createAsyncApiDocument()), []);
});

test('every command, flag, setting, metric, npm script and client method of 38b2dba still exists', () => {
  assert.deepEqual(
    compareNames(loadFixture('38b2dba', 'public-names.json') as PublicApiSurface, collectPublicApiSurface()),
    [],
  );
});

test('AsyncAPI allows unknown fields in server messages, and not in client messages', () => {
  for (const { id, direction, payload } of listMessages(createAsyncApiDocument())) {
    assert.equal(isClosed(payload), direction === 'input', id);
  }
});

test('OpenAPI allows unknown fields in responses, and not in requests', () => {
  for (const [path, methods] of Object.entries(openApi.paths)) {
    for (const operation of Object.values(methods)) assert.equal(isClosed(operation['responses']), false, path);
  }
  assert.ok(isClosed(openApi.paths['/v1/routes']?.['post']?.['requestBody']));
});
