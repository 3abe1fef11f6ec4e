import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { COMMANDS } from '../../../scripts/bootstrap/commands.mjs';
import { programIn } from '../../../scripts/bootstrap/sources.mjs';
import { assertKeepsBaseline, BASELINE } from '../../support/compat/baseline.ts';

/** Users copy the paths of programs from these files into deployments of their own. */
const DEPLOYMENTS = ['docker-compose.yml', 'deploy/{kubernetes,systemd}/**/*.{yaml,sh,service}', 'docs/*.md'];

function listDeployedPrograms(): readonly string[] {
  const paths = globSync(DEPLOYMENTS).flatMap(
    (file) => readFileSync(file, 'utf8').match(/\bdist\/[\w/-]+\.js\b/g) ?? [],
  );
  return [...new Set(paths)].sort();
}

async function listFlags(script: string): Promise<readonly string[]> {
  const program = programIn('dist', COMMANDS[script]?.script ?? '');
  const { stdout: help } = await promisify(execFile)(process.execPath, [program, '--help']);
  assert.match(help, /^Usage: /, script);
  return [...help.matchAll(/^ {2}(--[\w-]+(?: <)?)/gm)].map(
    ([, flag = '']) => `npm run ${script} -- ${flag.replace('<', '<value>')}`,
  );
}

test(`the programs that deployments of ${BASELINE} start exist, and so do its flags of npm start and npm run sim`, async () => {
  const flags = (await Promise.all(['start', 'sim'].map(listFlags))).flat();
  assertKeepsBaseline('programs', {
    record: () => ({ programs: listDeployedPrograms(), flags }),
    compare: (recorded) =>
      [
        ...recorded.programs.filter((program) => !existsSync(program)),
        ...recorded.flags.filter((flag) => !flags.includes(flag)),
      ].map((name) => `${name}: removed`),
  });
});
