import { join } from 'node:path';
import type { ServiceName } from '../../contracts/services.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { startService as startCompiledService } from '../../runtime/servers/start-service.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { endWithTests } from './end-with-tests.ts';
import { countStart } from './file-account.ts';
import { assertNoSecrets, findSecret } from './secrets.ts';

const STOP_DEADLINE_MS = 10_000;

/** The compiled programs that are tested. */
export const THIS_BUILD = 'dist';

/** What a service is started with, besides the stores: its own settings. */
export type ServiceSettings = Readonly<Record<string, string>>;

export interface TestProcess extends AsyncDisposable {
  readonly running: RunningProcess;
}

function findProgram(program: string, tree: string): string {
  return tree === THIS_BUILD ? compiledProgramPath(program) : join(tree, program);
}

/** Programs reach only servers of their test; to read the certificates of this machine takes a tenth of each start. */
function programEnvironment(settings: ServiceSettings): NodeJS.ProcessEnv {
  return { ...withoutTelltaleSettings(process.env), NODE_EXTRA_CA_CERTS: undefined, ...settings };
}

/** A compiled program of the platform as a process of its own, ended with the test. */
export async function startProgram(
  program: string,
  args: readonly string[],
  settings: ServiceSettings,
  tree = THIS_BUILD,
): Promise<TestProcess> {
  const secrets = program.startsWith('services/') ? watchForSecrets(program) : undefined;
  const running = await startProcess({
    name: program,
    command: process.execPath,
    args: ['--enable-source-maps', findProgram(program, tree), ...args],
    env: programEnvironment(settings),
    ...(secrets !== undefined && { onLine: secrets.onLine }),
  });
  return endingWithTest(running, secrets);
}

export interface TestService extends TestProcess {
  readonly adminUrl: string;
}

/** A service of ours on a free admin port, ready when this returns. */
export async function startService(
  service: ServiceName,
  settings: ServiceSettings,
  tree = THIS_BUILD,
): Promise<TestService> {
  return startUntil('untilReady', service, settings, tree);
}

/** A service that answers its health check, which it does before what it needs is there. */
export async function startServiceAlive(service: ServiceName, settings: ServiceSettings): Promise<TestService> {
  return startUntil('untilAlive', service, settings, THIS_BUILD);
}

async function startUntil(
  state: 'untilReady' | 'untilAlive',
  service: ServiceName,
  settings: ServiceSettings,
  tree: string,
): Promise<TestService> {
  const secrets = watchForSecrets(service);
  const started = await startCompiledService({
    service,
    env: programEnvironment(settings),
    ...(tree !== THIS_BUILD && { tree }),
    onLine: secrets.onLine,
    adminPort: await findFreePort(),
  });
  const ending = endingWithTest(started.running, secrets);
  await countStart('services', () => started[state]());
  return { ...ending, adminUrl: started.adminUrl };
}

interface SecretsWatch {
  readonly onLine: (line: string) => void;
  readonly assertNone: () => void;
}

/** In every test, whatever it is about: what a service writes has no secret in it. */
function watchForSecrets(name: string): SecretsWatch {
  const telling: string[] = [];
  return {
    onLine: (line) => {
      if (findSecret(line) !== undefined) telling.push(line);
    },
    assertNone: () => assertNoSecrets(name, telling),
  };
}

function endingWithTest(running: RunningProcess, secrets: SecretsWatch | undefined): TestProcess {
  endWithTests(running);
  return {
    running,
    [Symbol.asyncDispose]: async () => {
      await running.stop(STOP_DEADLINE_MS);
      secrets?.assertNone();
    },
  };
}
