import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { runCommandLine } from '../../cli/run-command-line.ts';
import type { CommandIo } from '../../cli/terminal.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { createAdminProgram } from '../../scripts/operate/admin-program.ts';
import { createDeadLetterProgram } from '../../scripts/operate/dlq-program.ts';
import { runLegacyProgram } from '../../scripts/operate/legacy-program.ts';
import { countStart } from './file-account.ts';
import type { ServiceSettings } from './process.ts';

export interface CommandRun {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandPlace {
  /** Of the compiled program. */
  readonly program?: string;
  readonly cwd?: string;
}

/** Of a user who has set nothing, and in whose folder no platform runs. */
function userEnvironment(settings: ServiceSettings): NodeJS.ProcessEnv {
  return { ...withoutTelltaleSettings(process.env), TELLTALE_DEV_DIR: '/nowhere', ...settings };
}

/** What a command line answers and says in this process: to start one takes longer than most commands. */
export async function runHere(run: (at: CommandIo) => Promise<number>, settings: ServiceSettings): Promise<CommandRun> {
  const said = { stdout: '', stderr: '' };
  const at: CommandIo = {
    env: userEnvironment(settings),
    stdout: { write: (text) => (said.stdout += text) },
    stderr: { write: (text) => (said.stderr += text) },
  };
  return { code: await countStart('command lines', () => run(at)), ...said };
}

/**
 * `telltale` with these arguments, as its user sees it.
 *
 * @param place for a process of its own, where a process, a folder or an installation is what the test is about
 */
export function runTelltale(
  args: readonly string[],
  settings: ServiceSettings,
  place?: CommandPlace,
): Promise<CommandRun> {
  return place === undefined ? runHere((at) => runCommandLine(args, at), settings) : runThere(args, settings, place);
}

/** `npm run admin` with these arguments. */
export function runAdmin(args: readonly string[], settings: ServiceSettings): Promise<CommandRun> {
  return runHere((at) => runLegacyProgram(createAdminProgram(), args, at), settings);
}

/** `npm run dlq` with these arguments. */
export function runDeadLetters(args: readonly string[], settings: ServiceSettings): Promise<CommandRun> {
  return runHere((at) => runLegacyProgram(createDeadLetterProgram(), args, at), settings);
}

async function runThere(
  args: readonly string[],
  settings: ServiceSettings,
  { program = compiledProgramPath('cli/main.js'), cwd }: CommandPlace,
): Promise<CommandRun> {
  const child = spawn(process.execPath, [program, ...args], {
    env: userEnvironment(settings),
    stdio: ['ignore', 'pipe', 'pipe'],
    ...(cwd !== undefined && { cwd }),
  });
  const exited = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => resolve(code));
  });
  const [stdout, stderr, code] = await countStart('command lines', () =>
    Promise.all([text(child.stdout), text(child.stderr), exited]),
  );
  return { code, stdout, stderr };
}

/**
 * The same at a terminal of its own, made by script(1), where somebody types a line once the program asks for it.
 *
 * @param prompt what it asks, as it stands at the end of what was printed
 */
export async function runTelltaleAtTerminal(
  args: readonly string[],
  settings: ServiceSettings,
  { prompt, answer }: { readonly prompt: RegExp; readonly answer: string },
): Promise<{ readonly code: number | null; readonly shown: string }> {
  const command = [process.execPath, compiledProgramPath('cli/main.js'), ...args].map((word) => `'${word}'`).join(' ');
  const child = spawn('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
    env: { ...userEnvironment(settings), TERM: 'dumb' },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let shown = '';
  let isAnswered = false;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    shown += text;
    if (isAnswered || !prompt.test(shown)) return;
    isAnswered = true;
    child.stdin.write(`${answer}\n`);
  });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (status) => resolve(status));
  });
  return { code, shown };
}
