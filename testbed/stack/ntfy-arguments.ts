/** ntfy's default cache, in memory, answers 500 when one request writes to it while another reads. */
const CACHE = ['--cache-file', 'cache.db', '--cache-startup-queries', 'pragma journal_mode = WAL'];

/** Arguments for a private ntfy server that listens on `host:port`, and keeps its files in its working folder. */
export function ntfyArguments(address: string): readonly string[] {
  return ['serve', '--config', '/dev/null', '--listen-http', address, ...CACHE];
}
