import { readFileSync } from 'node:fs';
import { isSolo } from '../lifecycle/solo.ts';
import type { Redis } from './open-redis.ts';

/** Runs a Lua script by its hash, loading it if the server does not have it. Returns the raw reply. */
export type RedisScript = (keys: readonly string[], values: readonly ScriptValue[]) => Promise<unknown>;

/** An array is flattened. Use one for very many values, which would overflow the stack as separate arguments. */
type ScriptValue = string | number | readonly string[];

const SKIP_DISK = 'redis.set_repl(redis.REPL_REPLICA)';
/** A script's flags, if it has any, must stay in its first line. */
const FLAGS_LINE = /^(#!.*\n)?/;
const TRANSIENT_COMMAND = `${SKIP_DISK} return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))`;

/** @param file path relative to the calling module; the build copies the script there */
export function readLuaScript(file: string, moduleUrl: string): string {
  return readFileSync(new URL(file, moduleUrl), 'utf8');
}

/**
 * Registers a Lua script on a connection.
 * @param file path relative to `moduleUrl`
 */
export function defineLuaScript(redis: Redis, name: string, file: string, moduleUrl: string): RedisScript {
  return defineScript(redis, name, readLuaScript(file, moduleUrl));
}

/**
 * Registers a script whose writes only say that a process is alive, or what it observes now. In a solo process they skip
 * the append-only file and its fsync: every client sees them as usual, and a restart of Redis forgets them.
 */
export function defineTransientScript(redis: Redis, name: string, file: string, moduleUrl: string): RedisScript {
  const lua = readLuaScript(file, moduleUrl);
  return defineScript(redis, name, isSolo() ? lua.replace(FLAGS_LINE, `$&${SKIP_DISK} `) : lua);
}

/** Runs one command like a transient script. */
export async function writeTransient(
  redis: Redis,
  command: string,
  key: string,
  ...values: readonly (string | number)[]
): Promise<unknown> {
  if (!isSolo()) return await redis.call(command, key, ...values);
  return await redis.eval(TRANSIENT_COMMAND, 1, key, command, ...values);
}

function defineScript(redis: Redis, name: string, lua: string): RedisScript {
  redis.defineCommand(name, { lua });
  // ioredis adds a defined command as a method that no type declares.
  const method: unknown = Reflect.get(redis, name);
  if (typeof method !== 'function') throw new Error(`the command ${name} was not defined`);
  return async (keys, values) => {
    const reply: unknown = await Reflect.apply(method, redis, [keys.length, ...keys, ...values]);
    return reply;
  };
}
