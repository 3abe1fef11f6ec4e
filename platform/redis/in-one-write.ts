import { Cluster } from 'ioredis';
import type { Redis } from './open-redis.ts';

/** Corks the socket, so that the commands `send` issues synchronously share one system call. No effect in a cluster. */
export function inOneWrite(redis: Redis, send: () => void): void {
  if (redis instanceof Cluster || redis.status !== 'ready') {
    send();
    return;
  }
  const { stream } = redis;
  stream.cork();
  try {
    send();
  } finally {
    stream.uncork();
  }
}
