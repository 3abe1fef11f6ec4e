import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseEnv, promisify } from 'node:util';
import { z } from 'zod';
import { ROLLBACK_CHECKS } from '../../../cli/system/migrations/rollback-checks.ts';
import { commandLineSettings } from '../../../platform/config/fragments.ts';
import { PREVIOUS_TARGET } from '../../../platform/postgres/rollback-target.ts';
import { COMMANDS } from '../../../scripts/bootstrap/commands.mjs';
import { programIn } from '../../../scripts/bootstrap/sources.mjs';
import { parseStackSettings, stackSettingsShape } from '../../../runtime/settings/settings.ts';
import { configurations } from '../../../services/configurations.ts';
import { RELEASES } from '../../../testbed/releases/releases.ts';
import { fixturePath, loadFixture } from '../../support/compat/fixtures.ts';
import { composeVariables } from '../../support/compose-file.ts';

const run = promisify(execFile);
const namesSchema = z.object({
  npm_scripts: z.array(z.string()).default([]),
  /** By npm script. */
  flags: z.record(z.string(), z.array(z.string())).default({}),
  programs: z.array(z.string()).default([]),
});
const releases = RELEASES.map((release) => ({ release, ...namesSchema.parse(loadFixture(release, 'names.json')) }));
/** These ignore `--help` and start their work. */
const WITHOUT_HELP = /^(build|check|migrate|test|test:.*|dashboards|format|schema:dump|database:dump|docs:.*)$/;

for (const [index, { release }] of releases.entries()) {
  test(`every setting of ${release} is known, and its example value is accepted`, () => {
    const soFar = releases.slice(0, index + 1);
    const programs = [...new Set(soFar.flatMap((each) => each.programs))];
    const example = soFar.map((each) => readFileSync(fixturePath(each.release, 'env-example.txt'), 'utf8')).join('');
    const settings = parseEnv(example.replaceAll(/^#(?=[A-Z_]+=)/gm, '')) as Record<string, string>;
    const compose = composeVariables();
    const ours = Object.entries(settings).filter(([name]) => !compose.has(name));
    assert.ok(ours.length > 70);
    const all = Object.fromEntries(ours);
    // A service that came later may require settings of its own.
    const services = configurations.filter(({ name }) => programs.includes(`dist/services/${name}/main.js`));
    assert.equal(services.length, programs.filter((program) => /^dist\/services\/(?!gateway)/.test(program)).length);
    for (const { load } of services) load(all);
    parseStackSettings(all);
    const shapes = [...configurations.map((each) => each.settings), commandLineSettings, stackSettingsShape];
    assert.deepEqual(
      Object.keys(all).filter((name) => !shapes.some((shape) => name in shape)),
      [],
    );
  });
}

test('a rollback knows every setting that no release has', () => {
  const namesIn = (path: string) =>
    Object.keys(parseEnv(readFileSync(path, 'utf8').replaceAll(/^#(?=[A-Z_]+=)/gm, '')));
  const released = new Set(releases.flatMap(({ release }) => namesIn(fixturePath(release, 'env-example.txt'))));
  const added = namesIn('.env.example').filter((name) => name.startsWith('TELLTALE_') && !released.has(name));
  assert.deepEqual(added.toSorted(), ROLLBACK_CHECKS[PREVIOUS_TARGET.release].unknownSettings.toSorted());
});

test('every released npm script exists, and its help lists the released flags', async () => {
  const manifest = z
    .object({ scripts: z.record(z.string(), z.string()) })
    .parse(JSON.parse(readFileSync('package.json', 'utf8')));
  for (const name of new Set(releases.flatMap(({ npm_scripts: scripts }) => scripts))) {
    const command = manifest.scripts[name] ?? '';
    const before = name === 'start' ? 'node scripts/check-platform.mjs && ' : '';
    if (name !== 'format') assert.equal(command, `${before}exec node scripts/bootstrap.mjs ${name}`);
    const { built, script } = COMMANDS[name] ?? {};
    if (script === undefined) continue;
    const path = built === true ? programIn('dist', script) : script;
    assert.ok(existsSync(path), path);
    if (WITHOUT_HELP.test(name)) continue;
    const loader = built === true ? [] : ['--import', 'tsx'];
    const { stdout: help } = await run(process.execPath, [...loader, path, '--help']);
    assert.match(help, /^Usage: /, name);
    for (const flag of releases.flatMap(({ flags }) => flags[name] ?? []))
      assert.ok(help.includes(` ${flag} `), `${name} ${flag}`);
  }
});

test('every released program exists', () => {
  for (const program of releases.flatMap(({ programs }) => programs)) assert.ok(existsSync(program), program);
});
