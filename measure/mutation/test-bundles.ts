import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import * as fastCheck from 'fast-check';
import * as recorder from './recorded-tests.ts';
import type { MutantSamplingOptions } from './sample.ts';
import { PROBES_VARIABLE, withProbes, type MutationProbes, type MutationRunMode } from './probes.ts';

const pathOf = (purpose: MutationRunMode): string => `bundled-tests-${purpose}.js`;
/**
 * Cap on inputs per property test: a surviving mutant must run them all, and the first few find nearly every failure.
 */
const MAX_RUNS = 100;

const requirePackage = createRequire(import.meta.url);

function findPackage(name: string): unknown {
  try {
    return requirePackage(name);
  } catch {
    // Some packages only export an ESM entry point.
    return requirePackage(fileURLToPath(import.meta.resolve(name)));
  }
}

/** fast-check with a fixed seed, fewer runs and no shrinking, because any failure kills the mutant. */
const fewInputs = {
  ...fastCheck,
  assert<Inputs>(property: fastCheck.Property<Inputs>, given: fastCheck.Parameters<Inputs> = {}): Promise<void> {
    const numRuns = Math.min(MAX_RUNS, Math.ceil((given.numRuns ?? 100) / 4));
    return fastCheck.assert(property, { ...given, numRuns, seed: 1, endOnFailure: true });
  },
};

/** Module cache by name, preloaded with the replacements. */
const packages = new Map<string, unknown>([
  ['node:test', recorder],
  ['fast-check', fewInputs],
]);

function loadPackage(name: string): unknown {
  if (!packages.has(name)) packages.set(name, findPackage(name));
  return packages.get(name);
}

function adaptSources(purpose: MutationRunMode, sample: MutantSamplingOptions): Plugin {
  return {
    name: 'adapt-sources',
    setup(bundler) {
      bundler.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const source = await readFile(path, 'utf8');
        // Resolve files relative to the original source, not the bundle.
        const url = JSON.stringify(pathToFileURL(path).href);
        return { contents: withProbes(source.replaceAll('import.meta.url', url), purpose, sample), loader: 'ts' };
      });
    },
  };
}

/** Bundles all test files with the product code they import. Each test file loads on demand. */
export async function bundleTests(
  files: readonly string[],
  purpose: MutationRunMode,
  sample: MutantSamplingOptions,
): Promise<void> {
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

/** Reloads test files and their sources cheaply: the bundle is compiled once, and packages are loaded once. */
export class TestBundle {
  readonly #run: ReturnType<typeof compileFunction>;
  readonly #probes: MutationProbes;

  constructor(purpose: MutationRunMode, probes: MutationProbes) {
    // No filename, or Node would read and parse the bundle to build the message of each failed assertion.
    this.#run = compileFunction(readFileSync(pathOf(purpose), 'utf8'), ['require', 'module', PROBES_VARIABLE]);
    this.#probes = probes;
  }

  /** Returns a loader with a fresh module registry, shared by the files that it loads. */
  open(): (file: string) => readonly recorder.RegisteredTest[] {
    const module: { exports: Loaders } = { exports: {} };
    Reflect.apply(this.#run, undefined, [loadPackage, module, this.#probes]);
    return (file) => {
      recorder.drainRegisteredTests(file);
      module.exports[file]?.();
      return recorder.drainRegisteredTests(file);
    };
  }
}
