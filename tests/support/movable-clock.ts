import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServiceName } from '../../contracts/services.ts';
import type { TestPlatform } from './platform.ts';
import { startService } from './process.ts';

/** Starts a service of the platform so that `skipTo(ms)` moves `Date.now()` forward in all its threads, but no timer. */
export async function startWithMovableClock(platform: TestPlatform, name: ServiceName) {
  const path = join(platform.folder, `${name}-ahead-ms`);
  const preload = `import { readFileSync } from 'node:fs';
    import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
    const aheadMs = getEnvironmentData('aheadMs') ?? new Int32Array(new SharedArrayBuffer(4));
    setEnvironmentData('aheadMs', aheadMs);
    const { now } = Date;
    Date.now = () => now() + Atomics.load(aheadMs, 0);
    process.on('SIGUSR2', () => Atomics.store(aheadMs, 0, Number(readFileSync(${JSON.stringify(path)}, 'utf8'))));`;
  const service = await startService(name, {
    ...platform.settingsOf(name),
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}`,
  });
  return {
    ...service,
    skipTo(ms: number): void {
      writeFileSync(path, String(Math.max(0, ms - Date.now())));
      service.running.signal('SIGUSR2');
    },
  };
}
