import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import fastCheck, { type IAsyncProperty, type IProperty, type Parameters } from 'fast-check';
import * as recorder from './recorded-tests.ts';
import type { Sample } from './sample.ts';
import { PROBES, withProbes, type Probes, type Purpose } from './probes.ts';

const pathOf = (purpose: Purpose): string => `bundled-tests-${purpose}.js`;
/** Of the inputs of a property: what no test notices has to pass all of them, and the first ones find nearly everything. */
const MOST_RUNS = 100;

const requirePackage = createRequire(import.meta.url);

function findPackage(name: string): unknown {
  try {
    return requirePackage(name);
  } catch {
    // Some packages can only be imported by their names.
    return requirePackage(fileURLToPath(import.meta.resolve(name)));
  }
}

/** The same inputs for each change, and no smaller ones looked for: it is enough that a test fails. */
const fewInputs = {
  ...fastCheck,
  assert<Inputs>(property: IProperty<Inputs> | IAsyncProperty<Inputs>, given: Parameters<Inputs> = {}): unknown {
    const numRuns = Math.min(MOST_RUNS, Math.ceil((given.numRuns ?? 100) / 4));
    return fastCheck.assert(property, { ...given, numRuns, seed: 1, endOnFailure: true });
  },
};

/** By their names: those that are replaced, and those that were found. */
const packages = new Map<string, unknown>([
  ['node:test', recorder],
  ['fast-check', fewInputs],
]);

function loadPackage(name: string): unknown {
  if (!packages.has(name)) packages.set(name, findPackage(name));
  return packages.get(name);
}

function adaptSources(purpose: Purpose, sample: Sample): Plugin {
  return {
    name: 'adapt-sources',
    setup(bundler) {
      bundler.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const source = await readFile(path, 'utf8');
        // Files are found beside the source that reads them, not beside the bundle.
        const place = JSON.stringify(pathToFileURL(path).href);
        return { contents: withProbes(source.replaceAll('import.meta.url', place), purpose, sample), loader: 'ts' };
      });
    },
  };
}

/** Puts all test files together with all of the product that they import; each of them runs when it is asked for. */
export async function bundleTests(files: readonly string[], purpose: Purpose, sample: Sample): Promise<void> {
  const loaders = files.map((file) => `${JSON.stringify(file)}: () => require(${JSON.stringify(`./${file}`)})`);
  await build({
    stdin: { contents: `module.exports = {\n${loaders.join(',\n')}\n};`, resolveDir: process.cwd() },
    absWorkingDir: process.cwd(),
    outfile: pathOf(purpose),
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'cjs',
    minifySyntax: true,
    plugins: [adaptSources(purpose, sample)],
    logLevel: 'error',
  });
}

type Loaders = Readonly<Record<string, () => unknown>>;

/** Loads test files anew, and their sources with them: all of it is compiled once, and packages are loaded once. */
export class TestBundle {
  readonly #run: ReturnType<typeof compileFunction>;
  readonly #probes: Probes;

  constructor(purpose: Purpose, probes: Probes) {
    // Without the name of its file: Node would read and parse that to word each assertion that fails.
    this.#run = compileFunction(readFileSync(pathOf(purpose), 'utf8'), ['require', 'module', PROBES]);
    this.#probes = probes;
  }

  /** Nothing is loaded yet. The files that the answer loads share their sources. */
  open(): (file: string) => readonly recorder.RecordedTest[] {
    const module: { exports: Loaders } = { exports: {} };
    Reflect.apply(this.#run, undefined, [loadPackage, module, this.#probes]);
    return (file) => {
      recorder.takeRecordedTests(file);
      module.exports[file]?.();
      return recorder.takeRecordedTests(file);
    };
  }
}
