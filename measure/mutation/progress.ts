import type { MutantResult, StrykerOptions } from '@stryker-mutator/api/core';
import { commonTokens, declareClassPlugin, PluginKind, tokens } from '@stryker-mutator/api/plugin';
import type { MutationTestingPlanReadyEvent, Reporter } from '@stryker-mutator/api/report';
import { toTestedMutant, formatSurvivingMutant } from './mutation-report.ts';
import { isInSample, parseSamplingOptions, type MutantSamplingOptions } from './sample.ts';

const INTERVAL_MS = 10_000;

/** Reports progress, and prints surviving mutants immediately because a run can be long. */
class Progress implements Reporter {
  static readonly inject = tokens(commonTokens.options);
  readonly #sample: MutantSamplingOptions;
  #total = 0;
  #tried = 0;
  #reportedAtMs = performance.now();

  constructor(options: StrykerOptions) {
    this.#sample = parseSamplingOptions(options);
  }

  onMutationTestingPlanReady({ mutantPlans }: MutationTestingPlanReadyEvent): void {
    this.#total = mutantPlans.filter(({ mutant }) => isInSample(this.#sample, mutant)).length;
    console.error(`Trying ${this.#total} changes...`);
  }

  onMutantTested(result: Readonly<MutantResult>): void {
    if (!isInSample(this.#sample, result)) return;
    const change = toTestedMutant(result);
    if (change?.isNoticed === false) console.log(formatSurvivingMutant(change));
    this.#tried += 1;
    const nowMs = performance.now();
    if (nowMs - this.#reportedAtMs < INTERVAL_MS) return;
    this.#reportedAtMs = nowMs;
    console.error(`${this.#tried} of ${this.#total}`);
  }
}

export const strykerPlugins = [declareClassPlugin(PluginKind.Reporter, 'progress-in-words', Progress)];
