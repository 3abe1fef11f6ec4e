import type { ServiceName } from '../../contracts/services.ts';
import type { RunningProcess } from '../../runtime/process/running-process.ts';
import type { Child } from '../../testbed/stack/child.ts';
import { startProgram as startChild } from '../../testbed/stack/program.ts';
import { startService as startServiceChild, type Service, type Settings } from '../../testbed/stack/service.ts';
import { countStart } from './file-account.ts';
import { assertNoSecrets, findSecret } from './secrets.ts';

/** The compiled tree under test. */
export const THIS_BUILD = 'dist';

export type ServiceSettings = Settings;

/** Keeps this machine's free space out of the health status. */
export const NO_DISK_CHECK = { TELLTALE_NOTIFIER_DISK_DIR: 'none' };

export interface TestProcess extends AsyncDisposable {
  readonly running: RunningProcess;
}

export interface TestService extends TestProcess {
  readonly adminUrl: string;
}

/** Options for a child, and a wrapper whose disposal fails the test if the child has logged a secret. */
function watchForSecrets(name: string, settings: ServiceSettings, tree: string, isChecked = true) {
  const leaks: string[] = [];
  const runsNotifier = tree === THIS_BUILD && (name === 'notifier' || name === 'scripts/start.js');
  const options = {
    // Tests connect only to their own servers, and loading extra certificates takes a tenth of each start.
    settings: { NODE_EXTRA_CA_CERTS: undefined, ...(runsNotifier && NO_DISK_CHECK), ...settings },
    tree: tree === THIS_BUILD ? undefined : tree,
    onLine: (line: string): void => {
      if (isChecked && findSecret(line) !== undefined) leaks.push(line);
    },
  };
  const wrap = (child: Child): TestProcess => ({
    running: child.running,
    [Symbol.asyncDispose]: () => child.stop().then(() => assertNoSecrets(name, leaks)),
  });
  return { options, wrap };
}

/** Starts a compiled program. Commands may print secrets, so only services are checked for them. */
export async function startProgram(
  program: string,
  args: readonly string[],
  settings: ServiceSettings,
): Promise<TestProcess> {
  const { options, wrap } = watchForSecrets(program, settings, THIS_BUILD, program.startsWith('services/'));
  return wrap(await startChild(program, args, options));
}

/** Starts a service and waits until it is ready. */
export async function startService(
  service: ServiceName,
  settings: ServiceSettings,
  tree = THIS_BUILD,
  start: (...args: Parameters<typeof startServiceChild>) => Promise<Service> = startServiceChild,
): Promise<TestService> {
  const { options, wrap } = watchForSecrets(service, settings, tree);
  const child = await countStart('services', () => start(service, options));
  return { ...wrap(child), adminUrl: child.adminUrl };
}

/** Waits only for the health check, which passes while the service's stores are down. */
export function startServiceAlive(service: ServiceName, settings: ServiceSettings): Promise<TestService> {
  return startService(service, settings, THIS_BUILD, (_, options) =>
    startServiceChild(service, { ...options, until: 'alive' }),
  );
}
