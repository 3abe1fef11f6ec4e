/** Entry point of the process in which `telltale start --small` runs all services. */
import { SERVICE_NAMES, type ServiceName } from '../../contracts/services.ts';
import {
  configureService,
  runServices,
  type ConfiguredService,
  type ServiceDefinition,
} from '../../platform/lifecycle/run-service.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { configuration as api } from '../../services/api/config.ts';
import { startApi } from '../../services/api/service.ts';
import { configuration as broadcaster } from '../../services/broadcaster/config.ts';
import { startBroadcaster } from '../../services/broadcaster/service.ts';
import { configuration as ingest } from '../../services/ingest/config.ts';
import { startIngest } from '../../services/ingest/service.ts';
import { configuration as jobs } from '../../services/jobs/config.ts';
import { startJobs } from '../../services/jobs/service.ts';
import { configuration as notifier } from '../../services/notifier/config.ts';
import { startNotifier } from '../../services/notifier/service.ts';
import { configuration as worker } from '../../services/worker/config.ts';
import { startWorker } from '../../services/worker/service.ts';
import { SHARED_PROCESS_NAME, readServiceEnvironments } from './shared-environment.ts';

const environments = readServiceEnvironments(process.env);

function configure<Config>(definition: ServiceDefinition<Config>): ConfiguredService {
  return configureService(definition, environments[definition.name]);
}

const services: Readonly<Record<ServiceName, ConfiguredService>> = {
  ingest: configure({ name: 'ingest', configuration: ingest, start: startIngest }),
  worker: configure({ name: 'worker', configuration: worker, start: startWorker }),
  broadcaster: configure({ name: 'broadcaster', configuration: broadcaster, start: startBroadcaster }),
  api: configure({ name: 'api', configuration: api, start: startApi }),
  jobs: configure({ name: 'jobs', configuration: jobs, start: startJobs }),
  notifier: configure({ name: 'notifier', configuration: notifier, start: startNotifier }),
};
const inShutdownOrder = SERVICE_NAMES.map((name) => services[name]);
// Setting up the API's routes blocks a slow machine for seconds, in which the others' first requests would time out.
await runServices(inShutdownOrder, createLogger(SHARED_PROCESS_NAME, 'warn'), services.api);
