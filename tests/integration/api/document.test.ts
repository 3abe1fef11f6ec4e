import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import * as fc from 'fast-check';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { arbitraryOf, type JsonSchema } from '../../support/schema-arbitrary.ts';
import { sweep } from '../../support/sweeps.ts';

const REQUESTS = sweep({ sample: 300, whole: 2000 });
const SEED = 20_261_222;
/** At once: the API answers them beside each other. */
const TOGETHER = 10;

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly schema: JsonSchema;
}
interface Operation {
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: JsonSchema }>> };
}
interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas?: Readonly<Record<string, JsonSchema>> };
}
interface Request {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
}

let api: RunningApi;
let worker: AsyncDisposable;
before(async () => {
  api = await openApi();
  const region = await ObservedRegion.open(api.stores, [thresholdRule({ id: 'north' })]);
  const nowMs = Date.now();
  const readings = Array.from({ length: 20 }, (_, index) => numberReading('x', (nowMs - index * 1000) * 1000, index));
  await region.send({ device: 'north-1', readings });
  worker = startRegistryWorker(api.stores);
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

/** Something that there is, as often as not. */
const KNOWN = fc.constantFrom('north-1', 'north', 'requester', 'south-1');

function requestsOf(path: string, method: string, { parameters = [], requestBody }: Operation, document: Document) {
  const find = (ref: string): JsonSchema => document.components.schemas?.[ref.split('/').at(-1) ?? ''] ?? {};
  const given = (place: string): fc.Arbitrary<Record<string, unknown>> => {
    const here = parameters.filter((parameter) => parameter.in === place);
    const values = here.map(({ name, schema }) => {
      const any = arbitraryOf(schema, find);
      return [name, place === 'path' ? fc.oneof(any, KNOWN) : any] as const;
    });
    const requiredKeys = here.filter(({ required }) => required === true).map(({ name }) => name);
    return fc.record(Object.fromEntries(values), { requiredKeys });
  };
  const content = Object.values(requestBody?.content ?? {})[0];
  const body = content === undefined ? fc.constant(undefined) : arbitraryOf(content.schema, find);
  return fc.record({ path: given('path'), query: given('query'), body }).map((made): Request => {
    const address = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => textOf(made.path[name]) || '-');
    const query = Object.entries(made.query).flatMap(([name, value]) =>
      [value].flat().map((each) => `${encodeURIComponent(name)}=${textOf(each)}`),
    );
    return { method, path: `${address}?${query.join('&')}`, body: made.body };
  });
}

/** Lone surrogates have no place in an address. */
function textOf(value: unknown): string {
  return encodeURIComponent(
    (typeof value === 'string' ? value : JSON.stringify(value ?? '')).replace(/\p{Surrogate}/gu, '?'),
  );
}

/** A few hundred requests to operations that are drawn at random would miss a third of them, so each has its turn. */
async function drawInTurns(operations: readonly fc.Arbitrary<Request>[]): Promise<Request[]> {
  const turns = await fc.sample(fc.tuple(...operations), {
    numRuns: Math.ceil(REQUESTS / operations.length),
    seed: SEED,
  });
  return turns.flat().slice(0, Math.max(REQUESTS, operations.length));
}

async function drawAtRandom(operations: readonly fc.Arbitrary<Request>[]): Promise<Request[]> {
  return await fc.sample(fc.oneof(...operations), { numRuns: REQUESTS, seed: SEED });
}

test(`${REQUESTS} requests made from the API’s own document bring no fault`, async () => {
  const document = (await api.ask('GET', '/docs/json')).body as unknown as Document;
  const requests = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => requestsOf(path, method.toUpperCase(), operation, document)),
  );
  const made = await sweep({ sample: drawInTurns, whole: drawAtRandom })(requests);
  const token = await api.signInAs({ handle: 'requester', role: 'admin' });
  const statuses = new Map<number, number>();
  const ask = async ({ method, path, body }: Request): Promise<void> => {
    // Whoever signs out everywhere, or is signed out by an admin, asks no more.
    const isOver = method === 'DELETE' && /^\/v1\/(sessions|accounts\/requester)\b/.test(path);
    const options = { ...(!isOver && { token }), ...(body !== undefined && { body: JSON.stringify(body) }) };
    const answer = await api.ask(method, path, options);
    const lacksNotifier = path.startsWith('/v1/channel-preview?') && answer.status === 503;
    assert.ok(
      answer.status < 500 || lacksNotifier,
      `${method} ${path} ${JSON.stringify(body)}: ${JSON.stringify(answer.body)}`,
    );
    statuses.set(answer.status, (statuses.get(answer.status) ?? 0) + 1);
  };
  for (let at = 0; at < made.length; at += TOGETHER) await Promise.all(made.slice(at, at + TOGETHER).map(ask));
  // Not all may fall at the door.
  assert.ok((statuses.get(200) ?? 0) > made.length / 10, JSON.stringify([...statuses]));
});
