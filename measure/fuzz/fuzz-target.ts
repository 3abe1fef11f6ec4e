import * as fc from 'fast-check';
import { readOwnCpuUs } from '../bench/process-cost.ts';

export interface FuzzFinding {
  readonly parser: string;
  /** `seed` and `cases` reproduce the finding. */
  readonly seed: number;
  readonly cases: number;
  readonly counterexample: string;
  readonly problem: string;
}

export interface FuzzTarget {
  readonly name: string;
  fuzz(seed: number, cases: number): Promise<FuzzFinding | undefined>;
}

/**
 * Limit per input, up to maximum message size. CPU time rather than wall time, so that machine load does not matter.
 */
const MAX_CPU_US = 2_000_000;

/** @param check throws if an invariant is violated; the parser itself must never throw */
export function createFuzzTarget<T>(name: string, inputs: fc.Arbitrary<T>, check: (input: T) => void): FuzzTarget {
  const property = fc.property(inputs, (input) => {
    const startedUs = readOwnCpuUs();
    check(input);
    const takenUs = readOwnCpuUs() - startedUs;
    if (takenUs > MAX_CPU_US) throw new Error(`takes ${Math.round(takenUs / 1000)} ms`);
  });
  return {
    name,
    fuzz: async (seed, cases) => {
      let details: fc.RunDetails<[T]> | undefined;
      const keepDetails: fc.Plugin<[T]> = () => ({ onAllRunsComplete: (found) => void (details = found) });
      await fc.assert(property, { seed, numRuns: cases, noDefaultPlugins: true, plugins: [keepDetails] });
      if (details?.failed !== true) return undefined;
      const { counterexample, errorInstance } = details;
      const problem = trimStack(errorInstance);
      return { parser: name, seed, cases, counterexample: describeInput(counterexample?.[0]), problem };
    },
  };
}

const HARNESS_FRAME = /^\s+at .*(?:node_modules\/fast-check|node:internal|tests\/fuzz\/fuzz)/;

/** Removes fast-check, Node and harness frames from a stack trace. */
function trimStack(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const lines = (error.stack ?? error.message).split('\n');
  return lines.filter((line) => !HARNESS_FRAME.test(line)).join('\n');
}

const MAX_CHARACTERS = 4000;

/** Formats a counterexample for pasting into a test: bytes as hex, anything else as source code. */
function describeInput(input: unknown): string {
  const text = input instanceof Uint8Array ? `hex ${Buffer.from(input).toString('hex')}` : fc.stringify(input);
  if (text.length <= MAX_CHARACTERS) return text;
  return `${text.slice(0, MAX_CHARACTERS)}… (${text.length} characters)`;
}
