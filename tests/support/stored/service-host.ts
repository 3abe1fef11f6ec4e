/**
 * A process that runs commands and all services for one installation after another. It is apart from the test's because it
 * has another clock, and it is reused because loading the services costs more than running them.
 */
import { SERVICE_NAMES, type ServiceName } from '../../../contracts/services.ts';
import { configureService, type ConfiguredService } from '../../../platform/lifecycle/run-service.ts';
import { configuration as api } from '../../../services/api/config.ts';
import { startApi } from '../../../services/api/service.ts';
import { configuration as broadcaster } from '../../../services/broadcaster/config.ts';
import { startBroadcaster } from '../../../services/broadcaster/service.ts';
import { configuration as ingest } from '../../../services/ingest/config.ts';
import { startIngest } from '../../../services/ingest/service.ts';
import { configuration as jobs } from '../../../services/jobs/config.ts';
import { startJobs } from '../../../services/jobs/service.ts';
import { configuration as notifier } from '../../../services/notifier/config.ts';
import { startNotifier } from '../../../services/notifier/service.ts';
import { configuration as worker } from '../../../services/worker/config.ts';
import { startWorker } from '../../../services/worker/service.ts';
import type { Settings } from '../../../testbed/stack/service.ts';
import { succeeds } from '../backups.ts';
import { runTelltale } from '../command-line.ts';

/** Each is answered with a text. A failure ends the process. */
export type HostRequest =
  | { readonly kind: 'run'; readonly args: readonly string[]; readonly settings: Settings; readonly clock: Settings }
  | { readonly kind: 'start'; readonly settings: Readonly<Record<ServiceName, Settings>> }
  | { readonly kind: 'stop' };

const running: ConfiguredService[] = [];

async function start(settings: Readonly<Record<ServiceName, Settings>>): Promise<void> {
  // The worker's threads read their settings from the environment of the process.
  Object.assign(process.env, settings.worker);
  const services: Readonly<Record<ServiceName, ConfiguredService>> = {
    ingest: configureService({ name: 'ingest', configuration: ingest, start: startIngest }, settings.ingest),
    worker: configureService({ name: 'worker', configuration: worker, start: startWorker }, settings.worker),
    broadcaster: configureService(
      { name: 'broadcaster', configuration: broadcaster, start: startBroadcaster },
      settings.broadcaster,
    ),
    api: configureService({ name: 'api', configuration: api, start: startApi }, settings.api),
    jobs: configureService({ name: 'jobs', configuration: jobs, start: startJobs }, settings.jobs),
    notifier: configureService({ name: 'notifier', configuration: notifier, start: startNotifier }, settings.notifier),
  };
  running.push(...SERVICE_NAMES.map((name) => services[name]));
  // Setting up the API's routes blocks the process, and the others' first requests would time out meanwhile.
  await services.api.start(fail);
  await Promise.all(running.filter((service) => service !== services.api).map((service) => service.start(fail)));
}

async function handle(request: HostRequest): Promise<string> {
  if (request.kind === 'run') {
    Object.assign(process.env, request.clock);
    return await succeeds(runTelltale(request.args, request.settings));
  }
  if (request.kind === 'start') await start(request.settings);
  else await Promise.all(running.splice(0).map(({ resources }) => resources.close()));
  return '';
}

function fail(error: unknown): void {
  console.error(error);
  process.exit(1);
}

process.on('message', (request: HostRequest) => void handle(request).then((text) => process.send?.(text), fail));
process.on('disconnect', () => process.exit());
