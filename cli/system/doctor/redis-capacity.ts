import { problem, warning, type Finding } from './finding.ts';

/** Fraction of `maxmemory` above which to warn. */
const NEARLY_FULL = 0.8;

/**
 * Checks Redis memory usage against `maxmemory`.
 * @param memory the `memory` section of `INFO`
 */
export function checkRedisMemory(memory: ReadonlyMap<string, string>): readonly Finding[] {
  const max = Number(memory.get('maxmemory'));
  // Redis excludes replica and AOF buffers when it enforces `maxmemory`.
  const used = Number(memory.get('used_memory')) - Number(memory.get('mem_not_counted_for_evict') ?? 0);
  if (!(max > 0) || used <= max * NEARLY_FULL) return [];
  if (used >= max && memory.get('maxmemory_policy') === 'noeviction') {
    return [
      problem(
        'redis-settings',
        `Redis is out of memory (${used} of ${max} bytes): it rejects writes, and devices receive HTTP 503`,
        'raise maxmemory ("CONFIG SET maxmemory", and its configuration), then check the backlog and the dead letters',
      ),
    ];
  }
  return [
    warning(
      'redis-settings',
      `Redis has used ${Math.round((100 * used) / max)} % of its maxmemory`,
      'raise maxmemory, or check the backlog and the dead letters',
    ),
  ];
}

/**
 * Checks that the last AOF write succeeded.
 * @param persistence the `persistence` section of `INFO`
 */
export function checkRedisDisk(persistence: ReadonlyMap<string, string>): readonly Finding[] {
  const status = persistence.get('aof_last_write_status') ?? 'ok';
  if (status === 'ok') return [];
  return [
    problem(
      'redis-settings',
      `Redis cannot write its append-only file (aof_last_write_status ${status}): it rejects writes`,
      'free disk space, or check the disk and directory permissions; the Redis log names the error, and Redis recovers automatically',
    ),
  ];
}
