import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BASELINE } from '../../support/compat/baseline.ts';
import { compareAsyncApi } from '../../support/compat/compare-asyncapi.ts';
import { compareCommands, toCommandResult } from '../../support/compat/compare-commands.ts';
import { compareJson, withPlaceholders } from '../../support/compat/compare-json.ts';
import { compareNames } from '../../support/compat/compare-names.ts';
import { compareOpenApi } from '../../support/compat/compare-openapi.ts';
import { loadFixture } from '../../support/compat/fixtures.ts';

/** The path has spaces between its keys. An undefined value deletes the key. */
type Mutation = readonly [path: string, value: unknown, finding: string];

function mutate(document: unknown, [key = '', ...rest]: readonly string[], value: unknown): unknown {
  const fields = document as Readonly<Record<string, unknown>>;
  const changed = { ...fields, [key]: rest.length === 0 ? value : mutate(fields[key], rest, value) };
  const entries = Object.entries(changed).filter(([, each]) => each !== undefined);
  return Array.isArray(document) ? entries.map(([, each]) => each) : Object.fromEntries(entries);
}

function assertDetected(
  compare: (released: unknown, current: unknown) => readonly string[],
  released: unknown,
  mutations: readonly Mutation[],
): void {
  for (const [path, value, finding] of mutations) {
    assert.deepEqual(compare(released, mutate(released, path.split(' '), value)), [finding]);
  }
}

test("each kind of breaking change to the baseline's OpenAPI document is detected", () => {
  const alert = 'paths /v1/alerts/{id} get responses 200';
  const json = 'content application/json schema';
  const limit = 'paths /v1/deliveries get parameters 0';
  const { paths } = loadFixture(BASELINE, 'openapi.json.gz') as { paths: Readonly<Record<string, unknown>> };
  // Comparing the whole document for each change would take seconds.
  const changed = ['audit', 'me', 'public', 'deliveries', 'sessions', 'routes', 'alerts/{id}'];
  const document = { paths: Object.fromEntries(changed.map((name) => [`/v1/${name}`, paths[`/v1/${name}`]])) };
  assertDetected(compareOpenApi, document, [
    ['paths /v1/audit', undefined, 'GET /v1/audit: removed'],
    ['paths /v1/me patch', undefined, 'PATCH /v1/me: removed'],
    ['paths /v1/public get security', [{ bearer: [] }], 'GET /v1/public: now requires authentication'],
    [limit, undefined, 'GET /v1/deliveries parameters.query.limit: removed'],
    [`${limit} required`, true, 'GET /v1/deliveries parameters.query.limit: now required'],
    ['paths /v1/sessions delete requestBody', { required: true }, 'DELETE /v1/sessions body: now required'],
    [`paths /v1/routes post requestBody ${json} required 9`, 'name', 'POST /v1/routes body.name: now required'],
    [alert, undefined, 'GET /v1/alerts/{id} 200: removed'],
    [`${alert} content`, undefined, 'GET /v1/alerts/{id} 200: application/json removed'],
    [`${alert} ${json} properties headline`, undefined, 'GET /v1/alerts/{id} 200.headline: removed'],
    [`${alert} ${json} properties state enum 9`, 'muted', 'GET /v1/alerts/{id} 200.state: value muted added'],
  ]);
});

test("each kind of breaking change to the baseline's AsyncAPI document is detected", () => {
  const alert = 'components messages alert payload properties';
  assertDetected(compareAsyncApi, loadFixture(BASELINE, 'asyncapi.json.gz'), [
    ['operations listen messages 0', undefined, '/ws/alerts send hello: removed'],
    [`${alert} evidence properties origin`, undefined, '/ws/alerts send alert.evidence.origin: removed'],
    [`${alert} kind enum 9`, 'merged', '/ws/alerts send alert.kind: value merged added'],
    [`${alert} severity enum 9`, 'Low', '/ws/alerts send alert.severity: value Low added'],
    [`${alert} status enum 9`, 'Draft', '/ws/alerts send alert.status: value Draft added'],
    ['components messages subscribe payload required 9', 'resume', '/ws/alerts receive subscribe.resume: now required'],
  ]);
});

test('each kind of breaking change to a JSON body is detected, and a new field is not', () => {
  const sent = { type: 'alert.raised', at: new Date().toISOString(), data: { title: 'Too warm', tags: ['warning'] } };
  const recorded = withPlaceholders(sent);
  const body = { type: 'alert.raised', at: '2026-01-01T00:00:00Z', data: { title: 'A', tags: ['warning'], more: 1 } };
  assertDetected((_, current) => compareJson(recorded, current, '$'), body, [
    ['data title', undefined, '$.data.title: removed'],
    ['data title', null, '$.data.title: "<text>" became null'],
    ['type', 'raised', '$.type: "alert.raised" became "raised"'],
    ['at', 'today', '$.at: "<time>" became "today"'],
    ['data tags', 'warning', '$.data.tags: ["warning"] became "warning"'],
    ['data tags', [], '$.data.tags: length changed'],
  ]);
});

test('a removed name and a newly required input are detected, and the inputs of a new command are not', () => {
  const released = { provided: ['send', 'send --text'], required: ['send: --key'] };
  const current = { provided: ['send', 'move'], required: ['send: --key', 'send: --url', 'move: --to'] };
  assert.deepEqual(compareNames(released, current), ['send --text: removed', 'send: --url now required']);
});

test("a command's changed exit code, lost field and lost column are detected, and a new field is not", () => {
  const printing = (line: string, stdout: string, code = 0) => [toCommandResult(line, { code, stdout, stderr: '' })];
  const list = (stdout: string, code = 0) => printing('list --json', stdout, code);
  const recorded = list('{"items":[{"id":1,"name":"a"}]}');
  assert.deepEqual(compareCommands(recorded, list('{"items":[{"id":2,"name":"b","site":null}]}')), []);
  assert.deepEqual(compareCommands(recorded, list('{"items":[{"id":1}]}')), [
    'line 1, list --json: items.name removed',
  ]);
  assert.deepEqual(compareCommands(recorded, list('', 2)), ['line 1, list --json: exit code 0 became 2']);
  assert.deepEqual(compareCommands(recorded, []), ['line 1, list --json: not run']);
  assert.deepEqual(compareCommands(printing('export', 'id,name,site\r\n'), printing('export', 'id,name\r\n')), [
    'line 1, export: site removed',
  ]);
});
