import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

const readIdleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

export async function measureIdleCores(duringMs: number): Promise<number> {
  const [beganMs, idleMs] = [performance.now(), readIdleMs()];
  await delay(duringMs);
  return (readIdleMs() - idleMs) / (performance.now() - beganMs);
}
