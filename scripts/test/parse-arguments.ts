import { parseArgs } from 'node:util';
import { CommandFailure } from '../../runtime/process/failure.ts';

export const USAGE = `Usage: npm test [-- <word>... <option>...]
test:full and test:release take the same arguments. tests/README.md says which command runs what.

  <word>                         run the files with this word in their path, and list their tests
  --verbose                      list every test
  --timings                      list the slowest files. .cache/test-timings.jsonl keeps every file's time
  --shuffle[=<seed>]             run the files in random order
  --changed                      for .ci/release: run only the groups whose paths have changed
  --since=<commit>               what counts as changed; by default, what origin/main lacks
  --test-name-pattern=<pattern>  run only the tests whose names match; Node's other options work too`;

const OWN = ['changed', 'help', 'h', 'shuffle', 'since', 'timings', 'verbose'];
const WITH_VALUE = {
  since: { type: 'string' },
  'test-name-pattern': { type: 'string' },
  'test-skip-pattern': { type: 'string' },
} as const;

const isNodeOption = (name: string): boolean =>
  /^(test-|experimental-test-|cpu-prof|heap-prof)/.test(name) || process.allowedNodeEnvironmentFlags.has(name);

export function parseTestArguments(args: readonly string[]) {
  const parsed = parseArgs({ args: [...args], options: WITH_VALUE, strict: false, tokens: true });
  const { changed, help, h, shuffle, since, timings, verbose } = parsed.values;
  const nodeOptions = parsed.tokens.flatMap((token) => {
    if (token.kind !== 'option' || OWN.includes(token.name)) return [];
    if (!isNodeOption(token.name)) throw new CommandFailure(`Unknown option ${token.rawName}.\n\n${USAGE}`);
    return token.value === undefined ? token.rawName : `${token.rawName}=${token.value}`;
  });
  return {
    words: parsed.positionals,
    nodeOptions,
    /** Empty for a random seed. */
    seed: typeof shuffle === 'boolean' ? '' : shuffle,
    since: typeof since === 'boolean' ? '' : since,
    onlyChanged: (changed ?? since) !== undefined,
    wantsHelp: (help ?? h) !== undefined,
    listsTests: parsed.positionals.length > 0 || verbose !== undefined,
    listsTimings: timings !== undefined,
  };
}

export type TestArguments = ReturnType<typeof parseTestArguments>;
