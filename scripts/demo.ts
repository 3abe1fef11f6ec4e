import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Command } from 'commander';
import { requireRedisUrl } from '../cli/stores/find-stores.ts';
import { HOUR_MS } from '../core/time/units.ts';
import { createShutdownSignal } from '../platform/lifecycle/shutdown-signal.ts';
import { DemoControls, demoSimulatorArgs } from '../runtime/demo/demo-simulator.ts';
import { readHistoryStartMs } from '../runtime/demo/history-start.ts';
import { waitForExit } from '../runtime/process/exit-status.ts';
import { runMain } from '../runtime/process/failure.ts';

const { url, fleet } = new Command('demo')
  .description("Runs the demo's simulator for Docker Compose, and takes the console's commands from REDIS_URL.")
  .requiredOption('--url <url>', 'ingest URL')
  .requiredOption('--fleet <dir>', 'folder of the registered fleet')
  .parse()
  .opts<{ url: string; fleet: string }>();

await runMain(async () => {
  const redisUrl = await requireRedisUrl();
  const shutdown = once(createShutdownSignal(), 'abort');
  const args = demoSimulatorArgs(url, fleet, await readHistoryStartMs(redisUrl));
  const simulator = spawn(process.execPath, args, { stdio: 'inherit' });
  const exited = waitForExit(simulator);
  let isStopped = false;
  const stop = async () => {
    isStopped = true;
    simulator.kill();
    return await exited;
  };
  await using _controls = new DemoControls(redisUrl, fleet, { signal: (signal) => simulator.kill(signal), stop });
  // Compose restarts a service that exits, so stay idle after the demo's removal has stopped the simulator.
  const idle = setInterval(() => undefined, HOUR_MS);
  await Promise.race([shutdown, exited.then(() => (isStopped ? shutdown : undefined))]);
  clearInterval(idle);
  return (await stop()).code ?? 1;
});
