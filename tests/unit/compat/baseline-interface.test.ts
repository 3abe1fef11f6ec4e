import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseEnv } from 'node:util';
import { createAsyncApiDocument } from '../../../generate/docs/asyncapi.ts';
import { listSettingDescriptions } from '../../../generate/docs/configuration-table.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';
import { configurations } from '../../../services/configurations.ts';
import { assertKeepsBaseline, BASELINE } from '../../support/compat/baseline.ts';
import { compareAsyncApi, listMessages } from '../../support/compat/compare-asyncapi.ts';
import { compareNames } from '../../support/compat/compare-names.ts';
import { compareOpenApi } from '../../support/compat/compare-openapi.ts';
import { collectPublicApiSurface } from '../../support/compat/public-names.ts';
import { composeVariables } from '../../support/compose-file.ts';
import { OPENAPI_DOCUMENT as openApi } from '../../support/openapi-document.ts';

const isClosed = (schema: unknown): boolean => JSON.stringify(schema).includes('"additionalProperties":false');

test(`the REST API serves the programs of ${BASELINE}`, () => {
  assertKeepsBaseline('openapi', { record: () => openApi, compare: (recorded) => compareOpenApi(recorded, openApi) });
});

test(`the alert stream serves the programs of ${BASELINE}`, () => {
  const current = createAsyncApiDocument();
  assertKeepsBaseline('asyncapi', { record: () => current, compare: (recorded) => compareAsyncApi(recorded, current) });
});

test(`every command, flag, setting, default, metric, npm script and client method of ${BASELINE} still exists`, () => {
  const current = collectPublicApiSurface();
  assertKeepsBaseline('public-names', {
    record: () => current,
    compare: (recorded) => compareNames(recorded, current),
  });
});

test(`every service of ${BASELINE} accepts the values of its .env.example`, () => {
  const readers = [...configurations, { name: 'npm start', load: parseStackSettings }];
  const known = new Set(listSettingDescriptions().map(({ name }) => name));
  assertKeepsBaseline('example-settings', {
    record: () => {
      const shown = parseEnv(readFileSync('.env.example', 'utf8').replaceAll(/^#(?=[A-Z_]+=)/gm, ''));
      const compose = composeVariables();
      const values = Object.entries(shown).filter(([name]) => !compose.has(name));
      return { names: readers.map(({ name }) => name), values };
    },
    compare: ({ names, values }) => {
      // The test above reports a setting that is gone, and a later service may require settings of its own.
      const settings = Object.fromEntries(values.filter(([name]) => known.has(name)));
      assert.ok(Object.keys(settings).length > 70);
      return readers
        .filter(({ name }) => names.includes(name))
        .flatMap(({ name, load }) => {
          try {
            load(settings);
            return [];
          } catch (error) {
            return [`${name}: ${String(error)}`];
          }
        });
    },
  });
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
