import type { ChaosStack, ChaosComponentName } from '../chaos-stack.ts';
import type { ChaosLoad } from '../load/chaos-load.ts';

/** Duration of each kind of fault. */
export interface FaultDurations {
  readonly deadMs: number;
  readonly frozenMs: number;
  readonly postgresAwayMs: number;
  readonly redisAwayMs: number;
  readonly diskFullMs: number;
  readonly disturbedMs: number;
}

export interface FaultContext {
  readonly stack: ChaosStack;
  readonly load: ChaosLoad;
  readonly durations: FaultDurations;
  readonly shardCount: number;
  /** Seeded random numbers in [0, 1). */
  readonly random: () => number;
}

export interface FaultOutcome {
  /** Expected number of new dead letters. */
  readonly deadLetters?: number;
  /** Error codes with which packs may be permanently rejected. */
  readonly rejections?: readonly string[];
  /** Maximum seconds from a pack's acknowledgement to the alert that it causes. */
  readonly alertsWithinS?: number;
  /** Reasons why the fault did not have its intended effect. */
  readonly problems?: readonly string[];
}

/** A failure injected into a platform under load. */
export interface Fault {
  readonly name: string;
  /** Affected components. The two faults of a pair must not share any. */
  readonly touches: readonly (ChaosComponentName | 'devices')[];
  /** Returns why the fault cannot be injected on this machine, or undefined if it can. */
  readonly impossible?: (context: FaultContext) => string | undefined;
  /** Resolves once the fault is over and all affected processes are running again. */
  readonly inject: (context: FaultContext) => Promise<FaultOutcome | undefined>;
}
