import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAsyncApiDocument } from '../../../generate/docs/asyncapi.ts';
import { collectPublicApiSurface, type PublicApiSurface } from '../../../generate/release/public-names.ts';
import { compareAsyncApi, listMessages } from '../../support/compat/compare-asyncapi.ts';
import { compareNames } from '../../support/compat/compare-names.ts';
import { compareOpenApi } from '../../support/compat/compare-openapi.ts';
import { loadFixture, releasesSince } from '../../support/compat/fixtures.ts';
import { OPENAPI_DOCUMENT as openApi } from '../../support/openapi-document.ts';

const isClosed = (schema: unknown): boolean => JSON.stringify(schema).includes('"additionalProperties":false');

const releases = releasesSince('0.2.0');
const names = releases.map((release) => loadFixture(release, 'public-names.json.gz') as PublicApiSurface);

for (const [index, release] of releases.entries()) {
  test(`the OpenAPI and AsyncAPI documents have no breaking change since ${release}`, () => {
    assert.deepEqual(compareOpenApi(loadFixture(release, 'openapi.json.gz'), openApi), []);
    assert.deepEqual(compareAsyncApi(loadFixture(release, 'asyncapi.json.gz'), createAsyncApiDocument()), []);
  });

  test(`every command, flag, setting, metric, npm script and client method of ${release} still exists`, () => {
    const provided = names.slice(0, index + 1).flatMap((each) => each.provided);
    assert.deepEqual(compareNames({ provided, required: names[index]?.required ?? [] }, collectPublicApiSurface()), []);
  });
}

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
