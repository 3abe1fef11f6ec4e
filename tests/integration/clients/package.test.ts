import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import ts from 'typescript';

const run = promisify(execFile);
const USE = `import { AlertClient, placeWarning, type AlertMessage } from '@telltale/client';
export const secondsOf = (alert: AlertMessage): number | undefined =>
  placeWarning(alert, { lat: 0, lon: 0 }, { nowMs: 0 })?.seconds;
export const listen = (url: string, tell: (alert: AlertMessage) => void): AlertClient => {
  const client = new AlertClient({ url });
  client.on('alert', tell);
  return client;
};
`;

let app: string;
before(async () => {
  app = await mkdtemp(join(tmpdir(), 'telltale-client-'));
  await writeFile(join(app, 'package.json'), '{ "private": true }');
  const { stdout } = await run('npm', ['pack', '--json', '--pack-destination', app], { cwd: 'clients/js' });
  const [packed] = JSON.parse(stdout) as { filename: string }[];
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', `./${packed?.filename ?? ''}`], { cwd: app });
  await writeFile(join(app, 'use.ts'), USE);
});
after(() => rm(app, { recursive: true }));

test('the client that was packed is there for import and require', async () => {
  for (const [flag, code] of [
    ['module', `import { AlertClient } from '@telltale/client'; console.log(typeof AlertClient)`],
    ['commonjs', `console.log(typeof require('@telltale/client').AlertClient)`],
  ] as const) {
    const { stdout } = await run(process.execPath, [`--input-type=${flag}`, '--eval', code], { cwd: app });
    assert.equal(stdout, 'function\n');
  }
});

test('the bundle contains no other package', async () => {
  assert.doesNotMatch(await readFile(join(app, 'node_modules/@telltale/client/dist/index.js'), 'utf8'), /node_modules/);
});

/** Those of TypeScript itself, which take most of the time to read. */
const libraries = new Map<string, ts.SourceFile | undefined>();

/** What `tsc use.ts` says with these settings, of the program and of all that it imports. */
function compile(settings: ts.CompilerOptions): string {
  const options = {
    target: ts.ScriptTarget.ES2022,
    strict: true,
    noEmit: true,
    skipLibCheck: false,
    types: [],
    ignoreDeprecations: '6.0',
    ...settings,
  };
  const host = ts.createCompilerHost(options);
  const folder = dirname(host.getDefaultLibFileName(options));
  const getSourceFile = host.getSourceFile.bind(host);
  host.getSourceFile = (name, ...more) => {
    if (dirname(name) !== folder) return getSourceFile(name, ...more);
    if (!libraries.has(name)) libraries.set(name, getSourceFile(name, ...more));
    return libraries.get(name);
  };
  const program = ts.createProgram([join(app, 'use.ts')], options, host);
  const files = program.getSourceFiles().filter(({ fileName }) => dirname(fileName) !== folder);
  assert.ok(files.length > 1, 'it imports nothing');
  const found = [
    ...program.getOptionsDiagnostics(),
    ...program.getGlobalDiagnostics(),
    ...files.flatMap((file) => [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)]),
  ];
  return ts.formatDiagnostics(found, host);
}

for (const [module, moduleResolution] of [
  ['ESNext', 'Bundler'],
  ['NodeNext', 'NodeNext'],
  ['ESNext', 'Node10'],
] as const) {
  test(`TypeScript finds its types with moduleResolution ${moduleResolution.toLowerCase()}`, () => {
    const settings = {
      module: ts.ModuleKind[module],
      moduleResolution: ts.ModuleResolutionKind[moduleResolution],
    };
    assert.equal(compile(settings), '');
  });
}

test('a bundler makes a page of it', async () => {
  const { outputFiles } = await build({
    entryPoints: [join(app, 'use.ts')],
    bundle: true,
    platform: 'browser',
    format: 'esm',
    write: false,
  });
  assert.match(outputFiles[0]?.text ?? '', /class AlertClient|AlertClient = class/);
});
