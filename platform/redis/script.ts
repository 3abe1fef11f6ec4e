import { readFileSync } from 'node:fs';
import type { Redis } from './open-redis.ts';

/** Runs a Lua script by its hash, loading it if the server does not have it. Returns the raw reply. */
export type RedisScript = (keys: readonly string[], values: readonly ScriptValue[]) => Promise<unknown>;

/** An array is flattened. Use one for very many values, which would overflow the stack as separate arguments. */
type ScriptValue = string | number | readonly string[];

/** @param file path relative to the calling module; the build copies the script there */
export function readLuaScript(file: string, moduleUrl: string): string {
  return readFileSync(new URL(file, moduleUrl), 'utf8');
}

/**
 * Registers a Lua script on a connection.
 * @param file path relative to `moduleUrl`
 */
export function defineLuaScript(redis: Redis, name: string, file: string, moduleUrl: string): RedisScript {
  redis.defineCommand(name, { lua: readLuaScript(file, moduleUrl) });
  // ioredis adds a defined command as a method that no type declares.
  const method: unknown = Reflect.get(redis, name);
  if (typeof method !== 'function') throw new Error(`the command ${name} was not defined`);
  return async (keys, values) => {
    const reply: unknown = await Reflect.apply(method, redis, [keys.length, ...keys, ...values]);
    return reply;
  };
}
