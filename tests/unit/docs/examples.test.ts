import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { CHANNEL_TYPES, newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { parseRules } from '../../../control/alerting/rules/parse-rules.ts';
import { createProgram } from '../../../cli/program.ts';
import { flattenCommandTree } from '../../../cli/completion/command-tree.ts';
import { findJson, findPages } from '../../support/pages.ts';

test('every rule of the manual can be applied', () => {
  const rules = [...findJson('docs/rules.md'), ...findJson('docs/formulas.md')];
  assert.ok(rules.length >= 8);
  for (const rule of [...rules, JSON.parse(readFileSync('examples/too-warm.json', 'utf8')) as unknown]) {
    const parsed = parseRules(rule);
    assert.ok(parsed.ok, JSON.stringify(parsed));
  }
});

test('every channel and route of the manual can be added', () => {
  const [channel, ...routes] = findJson('docs/notifications.md');
  newChannelSchema.parse(channel);
  assert.ok(routes.length >= 2);
  for (const route of [...routes, ...findJson('docs/routes.md')]) newRouteSchema.parse(route);
});

test('the manual has a valid example of every channel type', () => {
  const examples = [...findJson('docs/channels.md'), ...findJson('docs/phone-apps.md')];
  const kinds = examples.map((channel) => newChannelSchema.parse(channel).kind);
  assert.deepEqual(new Set(kinds), new Set(CHANNEL_TYPES));
});

test("the manual's script and sketch are the examples that the console fills in", () => {
  const page = readFileSync('docs/build-a-sensor.md', 'utf8');
  for (const file of ['python/examples/thermometer.py', 'arduino/examples/Thermometer/Thermometer.ino']) {
    assert.ok(page.includes(readFileSync(`clients/${file}`, 'utf8')), file);
  }
  const script = readFileSync('clients/python/examples/thermometer.py', 'utf8');
  assert.ok(readFileSync('README.md', 'utf8').includes(script), 'the README has another script');
});

/** What a page writes as code: lines of its blocks, and words between backticks. */
function findCode(page: string): readonly string[] {
  const text = readFileSync(page, 'utf8');
  const blocks = [...text.matchAll(/^```\w*\n(.*?)^```$/gms)].flatMap(([, block = '']) => block.split('\n'));
  const inline = [...text.replaceAll(/^```.*?^```$/gms, '').matchAll(/`([^`]+)`/g)].map(([, code = '']) => code);
  return [...blocks, ...inline].map((code) => code.replace(/ #.*/, '').replaceAll(/\s+/g, ' '));
}

test('the manual names no command and no option of telltale that does not exist', () => {
  const nodes = new Map(flattenCommandTree(createProgram()).map((node) => [node.path, node]));
  const commands = findPages()
    .flatMap((page) =>
      findCode(page).map((code) => ({
        page,
        words: /(?:^|npx (?:--no-install )?|\$\()telltale ([a-z].*)/.exec(code)?.[1],
      })),
    )
    .flatMap(({ page, words }) => (words === undefined ? [] : [{ page, words: words.split(' ') }]));
  assert.ok(commands.length > 200);
  const faults = commands.flatMap(({ page, words }) => {
    const [group = '', name = ''] = words;
    // `run` is the default subcommand of `gateway`.
    const subcommand = group === 'gateway' && name.startsWith('--') ? 'run' : name;
    const node = nodes.get(`${group} ${subcommand}`) ?? nodes.get(group);
    if (node === undefined) return [`${page}: there is no telltale ${group}`];
    const options = new Set(node.options.map((option) => option.name));
    const unknown = words.filter((word) => /^--[a-z]/.test(word) && !options.has(word.replace(/[\]).,;].*/, '')));
    return unknown.map((option) => `${page}: telltale ${node.path} has no ${option}`);
  });
  assert.deepEqual(faults, []);
});

test('blocks of the language "sh" are on pages whose commands a test runs; all others are examples', () => {
  const pages = findPages().filter((page) => /^```sh$/m.test(readFileSync(page, 'utf8')));
  // tests/e2e/start.test.ts, tests/e2e/own-stores.test.ts
  assert.deepEqual(pages.sort(), ['README.md', 'docs/people.md']);
});

test('no command of the manual fetches a program that is not installed', () => {
  const pages = findPages().flatMap((page) => findCode(page).map((code) => ({ page, code })));
  const fetching = pages.filter(({ code }) => /\bnpx (?!--no-install )/.test(code));
  assert.deepEqual(fetching, []);
});
