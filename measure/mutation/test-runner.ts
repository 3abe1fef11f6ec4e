import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { InstrumenterContext, StrykerOptions } from '@stryker-mutator/api/core';
import { commonTokens, declareClassPlugin, PluginKind, tokens } from '@stryker-mutator/api/plugin';
import {
  determineHitLimitReached,
  DryRunStatus,
  MutantRunStatus,
  TestStatus,
  type DryRunOptions,
  type DryRunResult,
  type MutantRunOptions,
  type MutantRunResult,
  type TestResult,
  type TestRunner,
  type TestRunnerCapabilities,
} from '@stryker-mutator/api/test-runner';
import { z } from 'zod';
import { findCoveringTests, selectClosestTests } from './find-test-files.ts';
import { MutationProbes } from './probes.ts';
import { fileOfTestId, type RegisteredTest } from './recorded-tests.ts';
import { parseSamplingOptions, type MutantSamplingOptions } from './sample.ts';
import { bundleTests, TestBundle } from './test-bundles.ts';

/** Results of the dry run, shared with the processes that test mutants. */
const DRY_RUN_FILE = 'notes-of-the-first-run.json';

const notesSchema = z.object({
  /** For each mutant that is reached at module load: all test files that reach it. */
  loadedBy: z.record(z.string(), z.array(z.string())),
  /** Test durations by test id. */
  durationsMs: z.record(z.string(), z.number()),
});
type Notes = z.infer<typeof notesSchema>;

declare global {
  var __stryker__: InstrumenterContext | undefined;
}

/**
 * Reruns already loaded tests for each mutant, which takes a millisecond instead of a second per process. Test files
 * are reloaded only for mutants in module-level code.
 */
class InProcessTestRunner implements TestRunner {
  static readonly inject = tokens(commonTokens.options);
  readonly #sample: MutantSamplingOptions;
  /** Instrumented modules hold a reference to this object, so it must not be replaced. */
  readonly #context: InstrumenterContext = (globalThis.__stryker__ ??= {});
  readonly #loaded = new Map<string, readonly RegisteredTest[]>();
  readonly #probes = new MutationProbes();
  #bundle: TestBundle | undefined;
  #notes: Notes | undefined;

  constructor(options: StrykerOptions) {
    this.#sample = parseSamplingOptions(options);
  }

  capabilities(): TestRunnerCapabilities {
    return { reloadEnvironment: true };
  }

  init(): Promise<void> {
    return Promise.resolve();
  }

  async dryRun({ files = [] }: DryRunOptions): Promise<DryRunResult> {
    const perTest: Record<string, Record<string, number>> = {};
    const whileLoading: Record<string, number> = {};
    const notes: Notes = { loadedBy: {}, durationsMs: {} };
    const results: TestResult[] = [];
    const testFiles = findCoveringTests(files);
    await bundleTests(testFiles, 'counting', this.#sample);
    await bundleTests(testFiles, 'trying', this.#sample);
    const counting = new TestBundle('counting', this.#probes);
    for (const file of testFiles) {
      const tests = counting.open()(file);
      for (const [mutant, hits] of Object.entries(this.#probes.takeHits())) {
        (notes.loadedBy[mutant] ??= []).push(file);
        whileLoading[mutant] = (whileLoading[mutant] ?? 0) + hits;
      }
      for (const test of tests) {
        const startedMs = performance.now();
        const failureMessage = await findFailure(test);
        const timeSpentMs = performance.now() - startedMs;
        perTest[test.id] = { ...perTest[test.id], ...this.#probes.takeHits() };
        notes.durationsMs[test.id] = timeSpentMs;
        const result = { id: test.id, name: test.name, fileName: resolve(file), timeSpentMs };
        results.push(
          failureMessage === undefined
            ? { ...result, status: TestStatus.Success }
            : { ...result, status: TestStatus.Failed, failureMessage },
        );
      }
    }
    // Run the mutant bundle with no mutant active: a test that fails here would appear to kill every mutant.
    for (const test of testFiles.flatMap(this.#open())) {
      const failure = await findFailure(test);
      if (failure !== undefined) return { status: DryRunStatus.Error, errorMessage: `${test.id}: ${failure}` };
    }
    addFilesOfTests(notes.loadedBy, perTest);
    writeFileSync(DRY_RUN_FILE, JSON.stringify(notes));
    return {
      status: DryRunStatus.Complete,
      tests: results,
      mutantCoverage: { static: whileLoading, perTest },
    };
  }

  async mutantRun({ activeMutant, testFilter, hitLimit }: MutantRunOptions): Promise<MutantRunResult> {
    const { loadedBy } = (this.#notes ??= readNotes());
    if (testFilter !== undefined) {
      const tryIt = (tests: readonly RegisteredTest[]) =>
        this.#withMutant(activeMutant.id, hitLimit, () => this.#findKiller(tests));
      const result = await tryIt(this.#loadTests(testFilter));
      if (result.status !== MutantRunStatus.Killed) return result;
      const control = await this.#findKiller(this.#loadTests(result.killedBy));
      if (control.status === MutantRunStatus.Survived) return result;
      // The test also fails without the mutant, so some mutant corrupted module state. Reload and retry.
      this.#loaded.clear();
      return await tryIt(this.#loadTests(testFilter)).finally(() => this.#loaded.clear());
    }
    return this.#withMutant(activeMutant.id, hitLimit, async () => {
      let nrOfTests = 0;
      const load = this.#open();
      for (const file of selectClosestTests(activeMutant.fileName, loadedBy[activeMutant.id] ?? [])) {
        let tests: readonly RegisteredTest[];
        try {
          tests = load(file);
        } catch (error) {
          return { status: MutantRunStatus.Killed, killedBy: [], failureMessage: describe(error), nrOfTests };
        }
        const result = await this.#findKiller(tests);
        if (result.status !== MutantRunStatus.Survived) return result;
        nrOfTests += result.nrOfTests;
      }
      return { status: MutantRunStatus.Survived, nrOfTests };
    });
  }

  async #withMutant(
    id: string,
    hitLimit: number | undefined,
    run: () => Promise<MutantRunResult>,
  ): Promise<MutantRunResult> {
    Object.assign(this.#context, { activeMutant: id, ...(hitLimit !== undefined && { hitCount: 0, hitLimit }) });
    this.#probes.activate(id);
    try {
      return await run();
    } finally {
      this.#probes.activate(undefined);
      delete this.#context.activeMutant;
      delete this.#context.hitCount;
      delete this.#context.hitLimit;
    }
  }

  /** Runs the fastest tests first, because they kill most mutants. */
  async #findKiller(tests: readonly RegisteredTest[]): Promise<MutantRunResult> {
    const { durationsMs } = (this.#notes ??= readNotes());
    const ordered = [...tests].sort((a, b) => (durationsMs[a.id] ?? 0) - (durationsMs[b.id] ?? 0));
    for (const [index, test] of ordered.entries()) {
      const failureMessage = await findFailure(test);
      const endless = determineHitLimitReached(this.#context.hitCount, this.#context.hitLimit);
      if (endless !== undefined) return { status: MutantRunStatus.Timeout, reason: endless.reason ?? '' };
      if (failureMessage !== undefined)
        return { status: MutantRunStatus.Killed, killedBy: [test.id], failureMessage, nrOfTests: index + 1 };
    }
    return { status: MutantRunStatus.Survived, nrOfTests: ordered.length };
  }

  #loadTests(ids: readonly string[]): readonly RegisteredTest[] {
    const wanted = new Set(ids);
    return [...new Set(ids.map(fileOfTestId))].flatMap((file) => this.#load(file).filter(({ id }) => wanted.has(id)));
  }

  #load(file: string): readonly RegisteredTest[] {
    const loaded = this.#loaded.get(file) ?? this.#open()(file);
    this.#loaded.set(file, loaded);
    return loaded;
  }

  #open(): ReturnType<TestBundle['open']> {
    return (this.#bundle ??= new TestBundle('trying', this.#probes)).open();
  }
}

/** Code that one test file reaches at load time, another may reach within a test. */
function addFilesOfTests(
  loadedBy: Record<string, string[]>,
  perTest: Readonly<Record<string, Readonly<Record<string, number>>>>,
): void {
  for (const [test, hits] of Object.entries(perTest)) {
    const file = fileOfTestId(test);
    for (const mutant of Object.keys(hits)) {
      const files = loadedBy[mutant];
      if (files !== undefined && !files.includes(file)) files.push(file);
    }
  }
}

function readNotes(): Notes {
  return notesSchema.parse(JSON.parse(readFileSync(DRY_RUN_FILE, 'utf8')));
}

function describe(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

async function findFailure({ body }: RegisteredTest): Promise<string | undefined> {
  try {
    await body();
    return undefined;
  } catch (error) {
    return describe(error);
  }
}

export const strykerPlugins = [declareClassPlugin(PluginKind.TestRunner, 'in-process', InProcessTestRunner)];
