const EVICTION_FRACTION = 1 / 64;

/**
 * Makes room in a full map by evicting its oldest entries. Evicts in batches, because finding the first key after many
 * deletions takes 30 µs, which an attacker with ever-changing keys could trigger on every insert.
 */
export function evictOldest<K>(map: Pick<Map<K, unknown>, 'size' | 'keys' | 'delete'>, maxSize: number): void {
  if (map.size < maxSize) return;
  const targetSize = maxSize - Math.max(1, Math.floor(maxSize * EVICTION_FRACTION));
  for (const key of map.keys()) {
    if (map.size <= targetSize) return;
    map.delete(key);
  }
}
