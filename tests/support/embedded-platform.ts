import assert from 'node:assert/strict';
import type { ServiceName } from '../../contracts/services.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { openStack, settleAll } from '../../testbed/stack/stack.ts';
import { eventually } from './eventually.ts';
import { TestPlatform } from './platform.ts';
import type { ServiceSettings } from './process.ts';
import { send, type RawRequest, type RawResponse } from '../../testbed/protocol/raw-http.ts';
import { startRedis } from './redis.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { requireVariable } from './require-variable.ts';
import { untilProjected } from './worker-progress.ts';

/** The embedded database runs one statement at a time, so even a login waits for all other clients. */
const DATABASE_WAIT_MS = 60_000;

export interface EmbeddedPlatformOptions {
  readonly services: readonly ServiceName[];
  /** Settings of every service. */
  readonly settings?: ServiceSettings;
  /** Fills the registry before the services start. Returns the last registry version. */
  readonly register: (registry: Registry) => Promise<string>;
}

/** A platform on the stores of `npm start`: Redis and the embedded database. It needs no PostgreSQL server. */
export async function startEmbeddedPlatform({ services, settings = {}, register }: EmbeddedPlatformOptions) {
  const server = await startRedis();
  const stack = await openStack({
    parent: requireVariable('TELLTALE_TEST_DATA'),
    redis: { kind: 'given', url: server.url },
    database: { kind: 'embedded' },
  });
  const url = stack.urls.databaseUrl;
  const ownedByStack = {
    url,
    wipe: () => assert.fail('the embedded database cannot be wiped'),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const platform = new TestPlatform(stack, ownedByStack, server, settings);
  const timeouts = { connectTimeoutMs: DATABASE_WAIT_MS, statementTimeoutMs: DATABASE_WAIT_MS };
  const connections = { database: stack.parts.use(openDatabase(url, timeouts)), redis: stack.redis };
  try {
    const version = await register(new Registry(connections.database));
    await settleAll(services.map((service) => platform.start(service)));
    await untilProjected(connections.redis, version);
    return Object.assign(platform, { connections });
  } catch (error) {
    await platform[Symbol.asyncDispose]();
    throw error;
  }
}

/** Sends a request to ingest. Like a device, it tries again while ingest sheds load, as it does on a busy machine. */
export function postToIngest({ ingestUrl }: TestPlatform, sign: () => RawRequest): Promise<RawResponse> {
  return eventually(async () => {
    const reply = await send(Number(new URL(ingestUrl).port), sign());
    assert.notEqual(reply.status, 503, reply.body);
    return reply;
  });
}

export type EmbeddedPlatform = Awaited<ReturnType<typeof startEmbeddedPlatform>>;
