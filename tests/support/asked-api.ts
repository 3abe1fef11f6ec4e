import { z } from 'zod';
import type { Role } from '../../control/actor.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { openApi as startApi, type RunningApi } from './running-api.ts';
import { seededBytes } from './seeded.ts';
import { SHARD_COUNT, type WorkerStores } from './worker-stores.ts';

export interface Rights {
  readonly role: Role;
  /** Null for everywhere. */
  readonly zones: readonly string[] | null;
}

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly token?: string | undefined;
  readonly body?: object | string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ApiReply {
  readonly status: number;
  readonly headers: Headers;
  /** Null when there is none. */
  readonly body: unknown;
}

const documentSchema = z.object({
  paths: z.record(
    z.string(),
    z.record(
      z.string(),
      z.looseObject({ parameters: z.array(z.unknown()).default([]), requestBody: z.unknown().optional() }),
    ),
  ),
});

/** As the API's own document has it. */
export interface DocumentedRoute {
  /** Such as `GET /v1/devices/{id}`. */
  readonly name: string;
  readonly method: NonNullable<ApiRequest['method']>;
  readonly path: string;
  readonly takesInput: boolean;
}

/** The API as programs use it: by a token with the rights that a test is about. */
export class AskedApi implements AsyncDisposable {
  readonly running: RunningApi;

  constructor(running: RunningApi) {
    this.running = running;
  }

  get stores(): WorkerStores {
    return this.running.stores;
  }

  async grant({ role, zones }: Rights): Promise<string> {
    const handle = `h${seededBytes(6).toString('hex')}`;
    return await this.running.signInAs({ handle, role, zones: zones === null ? null : [...zones] });
  }

  async ask({ method = 'GET', path, token, body, headers = {} }: ApiRequest): Promise<ApiReply> {
    return await this.running.ask(method, path, {
      headers,
      ...(token !== undefined && { token }),
      ...(body && { body }),
    });
  }

  async routes(): Promise<readonly DocumentedRoute[]> {
    const { paths } = documentSchema.parse((await this.ask({ path: '/docs/json' })).body);
    return Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([verb, { parameters, requestBody }]) => {
        const method = verb.toUpperCase() as DocumentedRoute['method'];
        const takesInput = parameters.length > 0 || requestBody !== undefined;
        return { name: `${method} ${path}`, method, path, takesInput };
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.running[Symbol.asyncDispose]();
  }
}

export async function openApi(): Promise<AskedApi> {
  const api = await startApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  return new AskedApi(api);
}
