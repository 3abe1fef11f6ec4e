import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startProcess } from '../../runtime/process/running-process.ts';

/** Starts a long sleep under a guard, prints its process id and waits to be killed. */
const sleep = await startProcess(
  { name: 'sleep', command: 'sleep', args: ['600'], env: { PATH: process.env.PATH } },
  startOrphanProcessGuard(),
);
console.log(sleep.pid);
await sleep.exited;
